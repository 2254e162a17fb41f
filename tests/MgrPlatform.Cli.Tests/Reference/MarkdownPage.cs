using System.Text;

namespace MgrPlatform.Cli.Tests.Reference;

/// <summary>Builds a generated page of the manual.</summary>
internal sealed class MarkdownPage
{
    private readonly StringBuilder _text = new();

    public MarkdownPage(string title, string source)
    {
        Block($"<!-- Generated from {source} by docs/reference/generate.sh. Do not edit. -->");
        Block($"# {title}");
    }

    public static string Code(string text) => $"`{text}`";

    /// <summary>Keeps placeholders such as <c>&lt;pool&gt;</c> and wildcards from being read as markup.</summary>
    public static string Text(string text) =>
        text.Replace("<", "&lt;", StringComparison.Ordinal).Replace("*", @"\*", StringComparison.Ordinal);

    public void Block(string text) => _text.Append(text).Append("\n\n");

    public void Listing(string text) => Block($"```text\n{text}\n```");

    public void Table(string[] headers, IEnumerable<string[]> rows)
    {
        var rule = Array.ConvertAll(headers, static _ => "---");
        Block(string.Join('\n', rows.Prepend(rule).Prepend(headers).Select(Row)));
    }

    public override string ToString() => _text.ToString().TrimEnd() + "\n";

    private static string Row(string[] cells) => $"| {string.Join(" | ", cells.Select(Cell))} |";

    private static string Cell(string text) => text.Replace("|", @"\|", StringComparison.Ordinal);
}
