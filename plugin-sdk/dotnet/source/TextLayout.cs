namespace MgrPlatform.Plugins;

/// <summary>Tables and lists for a terminal. An empty part gives an empty text.</summary>
internal static class TextLayout
{
    public static string Paragraphs(params string[] parts) => string.Join("\n\n", parts.Where(static text => text.Length > 0));

    public static string Table(string[] header, IEnumerable<string[]> rows)
    {
        List<string[]> all = [header, .. rows];
        var widths = header.Select((_, column) => all.Max(row => row[column].Length)).ToList();
        var lines = all.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
        return all.Count > 1 ? string.Join('\n', lines) : "";
    }

    public static string List(string title, IEnumerable<string> items) =>
        items.ToList() is { Count: > 0 } all ? string.Join("\n- ", all.Prepend(title)) : "";
}
