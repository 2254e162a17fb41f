using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Tables;

/// <summary>Renders a table in the format that the client has requested.</summary>
internal static class TableFormats
{
    /// <summary>The table with its columns, so that the console can render it.</summary>
    public const string ForConsole = "table-json";

    public static ReadOnlyMemory<byte> Render(ResultTable table, string format)
    {
        if (format == ForConsole)
        {
            return JsonBytes.Write(writer => WriteWithColumns(writer, table));
        }

        return StructuredOutput.IsStructured(format)
            ? StructuredOutput.Render(writer => WriteObjects(writer, table), format)
            : Encoding.UTF8.GetBytes(string.Join('\n', TableText.Lines(table)) + '\n');
    }

    public static void WriteObjects(Utf8JsonWriter writer, ResultTable table)
    {
        writer.WriteStartArray();
        foreach (var row in table.Rows)
        {
            writer.WriteStartObject();
            foreach (var (column, cell) in table.Columns.Zip(row))
            {
                writer.WritePropertyName(column.Key);
                CellText.Write(writer, cell);
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    public static void WriteWithColumns(Utf8JsonWriter writer, ResultTable table)
    {
        writer.WriteStartObject();
        writer.WriteStartArray("columns");
        foreach (var column in table.Columns)
        {
            writer.WriteStartObject();
            writer.WriteString("key", column.Key);
            writer.WriteString("title", column.Title);
            writer.WriteString("kind", ResultTable.NameOf(column.Kind));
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
        writer.WriteEndObject();
    }
}
