namespace MgrPlatform.TestKit.Sdk;

public sealed record LoggedLine(string Level, string Name, string Message);
