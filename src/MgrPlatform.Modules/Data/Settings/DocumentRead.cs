namespace MgrPlatform.Modules.Data.Settings;

/// <summary>A module's request for a document.</summary>
/// <param name="MaskSecrets">Replaces the module's secret options and arguments in a text.</param>
public sealed record DocumentRead(string Module, string Name, Func<string, string> MaskSecrets);
