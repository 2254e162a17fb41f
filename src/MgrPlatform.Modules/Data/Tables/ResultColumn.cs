namespace MgrPlatform.Modules.Data.Tables;

/// <param name="Key">Its name in JSON, YAML and XML.</param>
/// <param name="Title">Its heading in the plain format.</param>
/// <param name="Decimals">The fixed number of digits after the point, for a number or a percentage.</param>
/// <param name="HasTotal">Whether the table ends with the sum of this column.</param>
internal sealed record ResultColumn(string Key, string Title, CellKind Kind, int? Decimals = null, bool HasTotal = false);
