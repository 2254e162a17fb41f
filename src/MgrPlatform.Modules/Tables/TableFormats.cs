using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Tables;

/// <summary>Renders a table in the format that the client has requested.</summary>
internal static class TableFormats
{
    /// <summary>The table with its columns, so that the console can render it.</summary>
    public const string ForConsole = "table-json";

    /// <summary>A longer cell does not widen its column.</summary>
    private const int MaxColumnWidth = 80;

    public static ReadOnlyMemory<byte> Render(ResultTable table, string format)
    {
        if (format == ForConsole)
        {
            return JsonBytes.Write(writer => WriteWithColumns(writer, table));
        }

        return StructuredOutput.IsStructured(format)
            ? StructuredOutput.Render(writer => WriteObjects(writer, table), format)
            : Encoding.UTF8.GetBytes(Plain(table));
    }

    private static string Plain(ResultTable table)
    {
        var columns = table.Columns;
        List<string[]> lines =
        [
            [.. columns.Select(static column => column.Title)],
            .. table.Rows.Select(row => row.Select((cell, index) => CellText.Plain(cell, columns[index].Kind)).ToArray()),
        ];
        int[] widths = [.. columns.Select((_, index) => Math.Min(MaxColumnWidth, lines.Max(line => Width(line[index]))))];
        var text = new StringBuilder();
        foreach (var line in lines)
        {
            var cells = line.Select((cell, index) => Pad(cell, widths[index], columns[index].Kind));
            text.Append(string.Join("  ", cells).TrimEnd()).Append('\n');
        }

        return text.ToString();
    }

    private static int Width(string text) => Ascii.IsValid(text) ? text.Length : new StringInfo(text).LengthInTextElements;

    private static string Pad(string cell, int width, CellKind kind)
    {
        var padding = new string(' ', Math.Max(0, width - Width(cell)));
        return kind is CellKind.Text or CellKind.Time ? cell + padding : padding + cell;
    }

    private static void WriteObjects(Utf8JsonWriter writer, ResultTable table)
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

    private static void WriteWithColumns(Utf8JsonWriter writer, ResultTable table)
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
