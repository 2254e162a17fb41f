namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>An entry of <c>capabilities.commands</c> with which no known command begins.</summary>
/// <param name="IsMisspelled">It is one typing mistake away from a known command, and so unlikely to be another module's.</param>
public sealed record UnknownCommand(string Message, bool IsMisspelled);
