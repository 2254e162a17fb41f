namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A button in each row of a section. One of <paramref name="Command"/> and <paramref name="Input"/> is empty.</summary>
/// <param name="Command">The command to run, with the row's cells as the arguments of the same names.</param>
/// <param name="Input">The page's input to set to the row's cell of the same name.</param>
public sealed record RowAction(string Title, string Command, string Input);
