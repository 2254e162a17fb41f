using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Basics;
using static MgrPlatform.Modules.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Tables;

/// <summary>The table that a module's command has returned. Each row has one cell for each column.</summary>
internal sealed record ResultTable(ImmutableArray<ResultColumn> Columns, ImmutableArray<JsonElement[]> Rows)
{
    // Keys and padding are repeated in every row, so these bound the size of the output.
    private const int MaxColumns = 64;
    private const int MaxCells = 3_000_000;
    private const int MaxKeyLength = 64;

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
        return wrong < 0
            ? new ResultTable(columns, [.. rows.Select(static row => row.EnumerateArray().ToArray())])
            : throw new FormatException($"'rows[{wrong}]' is not a list of {columns.Length} cells, one for each column");
    }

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
        var key = ModuleText.OneLine(Text(column, "key", where));
        if (key.Length is 0 or > MaxKeyLength)
        {
            throw new FormatException($"'{where}key' must have 1 to {MaxKeyLength} characters");
        }

        var kinds = Enum.GetValues<CellKind>();
        var names = Array.ConvertAll(kinds, NameOf);
        var kind = kinds[Array.IndexOf(names, Choice(column, "kind", where, names, "text"))];
        return new ResultColumn(key, ModuleText.OneLine(Text(column, "title", where, key.ToUpperInvariant())), kind);
    }
}
