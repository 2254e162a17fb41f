using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>The table that a module's command has returned. Each row has one cell for each column.</summary>
internal sealed record ResultTable(ImmutableArray<ResultColumn> Columns, ImmutableArray<JsonElement[]> Rows)
{
    // Keys and padding are repeated in every row, so these bound the size of the output.
    public const int MaxCells = 3_000_000;
    private const int MaxColumns = 64;
    private const int MaxKeyLength = 64;

    private const int MaxDecimals = 9;

    /// <summary>The line above the table, or empty.</summary>
    public string Title { get; init; } = "";

    /// <summary>A cell for each column, which is set only if that column has a total. Null if none has.</summary>
    public JsonElement[]? Total { get; init; }

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static ResultTable Read(JsonElement table)
    {
        if (table.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("'table' is not an object");
        }

        var columns = Objects(table, "columns", MaxColumns).Select(ReadColumn).ToImmutableArray();
        if (columns.IsEmpty)
        {
            throw new FormatException("the table has no columns");
        }

        RefuseDuplicates(columns.Select(static column => column.Key), "column");
        var rows = List(table, "rows", "", MaxCells / columns.Length);
        var wrong = rows.FindIndex(row => row.ValueKind != JsonValueKind.Array || row.GetArrayLength() != columns.Length);
        if (wrong >= 0)
        {
            throw new FormatException($"'rows[{wrong}]' is not a list of {columns.Length} cells, one for each column");
        }

        // The total is that of the rounded cells, so that the printed column adds up.
        ImmutableArray<JsonElement[]> cells = [.. rows.Select(ReadRow)];
        return new ResultTable(columns, cells)
        {
            Title = ModuleText.OneLine(Text(table, "title", "", "")),
            Total = columns.Any(static column => column.HasTotal) ? [.. columns.Select(Sum)] : null,
        };

        JsonElement[] ReadRow(JsonElement row) => [.. row.EnumerateArray().Select((cell, index) => CellMath.Round(cell, columns[index]))];

        JsonElement Sum(ResultColumn column, int index) => column.HasTotal ? CellMath.Sum([.. cells.Select(row => row[index])]) : default;
    }

    /// <summary>Reads the key of a column or a table.</summary>
    public static string ReadKey(JsonElement owner, string where) =>
        ModuleText.OneLine(Text(owner, "key", where)) is { Length: > 0 and <= MaxKeyLength } key
            ? key
            : throw new FormatException($"'{where}key' must have 1 to {MaxKeyLength} characters");

    public static string NameOf(CellKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>Converts the texts in one column, if the table has it.</summary>
    public ResultTable WithTexts(string key, Func<string, string> convert)
    {
        return Columns.Any(column => column.Key == key) ? this with { Rows = [.. Rows.Select(row => row.Select(Cell).ToArray())] } : this;

        JsonElement Cell(JsonElement cell, int index) => Columns[index].Key == key && cell.ValueKind == JsonValueKind.String
            ? JsonElement.Parse(JsonBytes.Write(writer => writer.WriteStringValue(convert(cell.GetString()!))).Span)
            : cell;
    }

    private static ResultColumn ReadColumn(JsonElement column, int index)
    {
        var where = $"columns[{index}].";
        var key = ReadKey(column, where);
        var kinds = Enum.GetValues<CellKind>();
        var names = Array.ConvertAll(kinds, NameOf);
        var kind = kinds[Array.IndexOf(names, Choice(column, "kind", where, names, "text"))];
        var title = ModuleText.OneLine(Text(column, "title", where, key.ToUpperInvariant()));
        var hasTotal = Flag(column, "total", where, fallback: false);
        if (hasTotal && index == 0)
        {
            throw new FormatException($"the first column, '{key}', cannot have a total, because it holds the label of that row");
        }

        return hasTotal && kind is CellKind.Text or CellKind.Time
            ? throw new FormatException($"the column '{key}' has the kind {NameOf(kind)}, which cannot have a total")
            : new ResultColumn(key, title, kind, ReadDecimals(column, key, kind), hasTotal);
    }

    private static int? ReadDecimals(JsonElement column, string key, CellKind kind)
    {
        if (!TryGet(column, "decimals", out var value))
        {
            return null;
        }

        if (kind is not (CellKind.Number or CellKind.Percent))
        {
            throw new FormatException($"the column '{key}' has the kind {NameOf(kind)}; only number and percent can have decimals");
        }

        return Finite(value) is >= 0 and <= MaxDecimals and var decimals && double.IsInteger(decimals)
            ? (int)decimals
            : throw new FormatException($"the decimals of the column '{key}' must be a whole number from 0 to {MaxDecimals}");
    }
}
