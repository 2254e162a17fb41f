using System.Globalization;
using System.Text;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>A table in the plain format.</summary>
internal static class TableText
{
    /// <summary>A longer cell does not widen its column.</summary>
    private const int MaxColumnWidth = 80;

    /// <summary>Each wrapped line repeats the padding of all columns, so this bounds the size of the output.</summary>
    private const int MaxWrappedColumns = 8;

    private const int MinWrappedWidth = 14;
    private const string Gap = "  ";

    /// <param name="maxWidth">If set, the widest text columns are wrapped until the table fits.</param>
    /// <param name="paint">Adds color to a cell.</param>
    public static IEnumerable<string> Lines(ResultTable table, int? maxWidth = null, Func<ResultColumn, string, string>? paint = null)
    {
        var columns = table.Columns;
        List<string[]> rows =
        [
            [.. columns.Select(static column => column.Title)],
            .. table.Rows.Select(row => row.Select((cell, index) => CellText.Plain(cell, columns[index])).ToArray()),
        ];
        if (table.Total is { } total)
        {
            rows.Add(["TOTAL", .. columns.Select((column, index) => column.HasTotal ? CellText.Plain(total[index], column) : "").Skip(1)]);
        }

        int[] widths = [.. columns.Select((_, index) => Math.Min(MaxColumnWidth, rows.Max(row => Width(row[index]))))];
        if (maxWidth is { } room && columns.Length <= MaxWrappedColumns)
        {
            Narrow(widths, rows, room - (Gap.Length * (widths.Length - 1)));
            rows = [.. rows.SelectMany(row => Wrap(row, widths))];
        }

        return rows.Select(row => string.Join(Gap, row.Select(Pad)).TrimEnd());

        string Pad(string cell, int index)
        {
            var padding = new string(' ', Math.Max(0, widths[index] - Width(cell)));
            var text = paint?.Invoke(columns[index], cell) ?? cell;
            return columns[index].Kind is CellKind.Text or CellKind.Time ? text + padding : padding + text;
        }
    }

    private static void Narrow(int[] widths, List<string[]> rows, int room)
    {
        var indexes = Enumerable.Range(0, widths.Length).ToList();
        var least = indexes.ConvertAll(index => Math.Max(MinWrappedWidth, rows.Max(row => row[index].Split(' ').Max(Width))));
        while (widths.Sum() > room && indexes.FindAll(index => widths[index] > least[index]) is [_, ..] wide)
        {
            widths[wide.MaxBy(index => widths[index])]--;
        }
    }

    private static IEnumerable<string[]> Wrap(string[] row, int[] widths)
    {
        var cells = row.Select((cell, index) => WordWrap.Lines("", cell, indent: 0, widths[index]).ToList()).ToList();
        return Enumerable.Range(0, cells.Max(static lines => lines.Count))
            .Select(line => cells.Select(lines => lines.ElementAtOrDefault(line) ?? "").ToArray());
    }

    private static int Width(string text) => Ascii.IsValid(text) ? text.Length : new StringInfo(text).LengthInTextElements;
}
