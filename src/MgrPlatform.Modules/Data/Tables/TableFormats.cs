using System.Text.Json;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>Writes a table as JSON.</summary>
internal static class TableFormats
{
    /// <summary>The table with its columns, so that the console can render it.</summary>
    public const string ForConsole = "table-json";

    /// <summary>A list with one object for each row. A table with a total is an object with <c>rows</c> and <c>total</c>.</summary>
    public static void WriteObjects(Utf8JsonWriter writer, ResultTable table)
    {
        if (table.Total is null)
        {
            WriteRows(writer, table);
            return;
        }

        writer.WriteStartObject();
        writer.WritePropertyName("rows");
        WriteRows(writer, table);
        WriteTotal(writer, table);
        writer.WriteEndObject();
    }

    public static void WriteWithColumns(Utf8JsonWriter writer, ResultTable table)
    {
        writer.WriteStartObject();
        if (table.Title.Length > 0)
        {
            writer.WriteString("title", table.Title);
        }

        writer.WriteStartArray("columns");
        foreach (var column in table.Columns)
        {
            writer.WriteStartObject();
            writer.WriteString("key", column.Key);
            writer.WriteString("title", column.Title);
            writer.WriteString("kind", ResultTable.NameOf(column.Kind));
            if (column.Decimals is { } decimals)
            {
                writer.WriteNumber("decimals", decimals);
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteStartArray("rows");
        foreach (var row in table.Rows)
        {
            writer.WriteStartArray();
            Array.ForEach(row, cell => CellText.Write(writer, cell));
            writer.WriteEndArray();
        }

        writer.WriteEndArray();
        WriteTotal(writer, table);
        writer.WriteEndObject();
    }

    private static void WriteRows(Utf8JsonWriter writer, ResultTable table)
    {
        writer.WriteStartArray();
        foreach (var row in table.Rows)
        {
            WriteObject(writer, table.Columns.Zip(row));
        }

        writer.WriteEndArray();
    }

    private static void WriteTotal(Utf8JsonWriter writer, ResultTable table)
    {
        if (table.Total is { } total)
        {
            writer.WritePropertyName("total");
            WriteObject(writer, table.Columns.Zip(total).Where(static cell => cell.First.HasTotal));
        }
    }

    private static void WriteObject(Utf8JsonWriter writer, IEnumerable<(ResultColumn Column, JsonElement Value)> cells)
    {
        writer.WriteStartObject();
        foreach (var (column, value) in cells)
        {
            writer.WritePropertyName(column.Key);
            CellText.Write(writer, value);
        }

        writer.WriteEndObject();
    }
}
