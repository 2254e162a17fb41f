using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>The table, or the tables by key, that a command or a route has returned.</summary>
/// <param name="Tables">A single table has an empty key.</param>
internal sealed record TableReply(ImmutableArray<(string Key, ResultTable Table)> Tables)
{
    private const int MaxTables = 1000;

    private ResultTable? Lone => Tables is [("", var table)] ? table : null;

    /// <returns>Null if the result has neither <c>table</c> nor <c>tables</c>.</returns>
    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static TableReply? Find(JsonElement result)
    {
        if (TryGet(result, "table", out var single))
        {
            return new TableReply([("", ResultTable.Read(single))]);
        }

        if (!TryGet(result, "tables", out _))
        {
            return null;
        }

        List<(string Key, ResultTable Table)> tables = [];
        var cells = 0;
        foreach (var json in Objects(result, "tables", MaxTables))
        {
            var key = ResultTable.ReadKey(json, $"tables[{tables.Count}].");
            var table = ReadTable(key, json);
            tables.Add((key, table.Title.Length > 0 ? table : table with { Title = key }));
            cells += table.Columns.Length * table.Rows.Length;
            if (cells > ResultTable.MaxCells)
            {
                throw new FormatException($"the tables have more than {ResultTable.MaxCells} cells together");
            }
        }

        RefuseDuplicates(tables.Select(static entry => entry.Key), "table");
        return new TableReply([.. tables]);
    }

    /// <inheritdoc cref="ResultTable.WithTexts"/>
    public TableReply WithTexts(string key, Func<string, string> convert) =>
        new([.. Tables.Select(entry => (entry.Key, entry.Table.WithTexts(key, convert)))]);

    /// <summary>Renders it in the format that the client has requested.</summary>
    public ReadOnlyMemory<byte> Render(string format)
    {
        if (format == TableFormats.ForConsole)
        {
            return JsonBytes.Write(WriteWithColumns);
        }

        return StructuredOutput.IsStructured(format)
            ? StructuredOutput.Render(WriteObjects, format)
            : Encoding.UTF8.GetBytes(string.Join('\n', Tables.Select(static entry => PlainText(entry.Table))));
    }

    public void WriteObjects(Utf8JsonWriter writer)
    {
        if (Lone is { } lone)
        {
            TableFormats.WriteObjects(writer, lone);
            return;
        }

        writer.WriteStartObject();
        foreach (var (key, table) in Tables)
        {
            writer.WritePropertyName(key);
            TableFormats.WriteObjects(writer, table);
        }

        writer.WriteEndObject();
    }

    private static ResultTable ReadTable(string key, JsonElement json)
    {
        try
        {
            return ResultTable.Read(json);
        }
        catch (FormatException error)
        {
            throw new FormatException($"in the table '{key}', {error.Message}", error);
        }
    }

    private static string PlainText(ResultTable table) =>
        (table.Title.Length > 0 ? table.Title + '\n' : "") + string.Join('\n', TableText.Lines(table)) + '\n';

    private void WriteWithColumns(Utf8JsonWriter writer)
    {
        if (Lone is { } lone)
        {
            TableFormats.WriteWithColumns(writer, lone);
            return;
        }

        writer.WriteStartObject();
        writer.WriteStartArray("tables");
        foreach (var (_, table) in Tables)
        {
            TableFormats.WriteWithColumns(writer, table);
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}
