namespace MgrPlatform.Modules.Tables;

/// <param name="Key">Its name in JSON, YAML and XML.</param>
/// <param name="Title">Its heading in the plain format.</param>
internal sealed record ResultColumn(string Key, string Title, CellKind Kind);
