using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Tables;

namespace MgrPlatform.Modules.Data.Findings;

/// <summary>Findings in the plain format. A fix is never wrapped, so that it can be pasted.</summary>
/// <param name="terminal">Null for a pipe or Ceph's CLI. Then only the paragraphs are wrapped, and nothing has color.</param>
internal sealed class FindingsText(ClientTerminal? terminal)
{
    private const int MaxParagraphWidth = 120;
    private const int LabelWidth = 12;

    private readonly int _width = terminal?.Columns ?? int.MaxValue;

    public string Format(ResultFindings findings)
    {
        List<string[]> blocks =
        [
            Head(findings),
            .. Group(findings.Titled).Select(group => group[0].Subject.Length > 0 ? SharedParagraph(group) : Paragraph(group[0])),
            .. findings.Sections.Select(Section),
        ];
        string[] summary = [.. findings.ClosingLines.SelectMany(Line)];
        if (findings.Sections is [.., { Table: null }])
        {
            blocks[^1] = [.. blocks[^1], .. summary];
        }
        else
        {
            blocks.Add(summary);
        }

        return string.Join('\n', blocks.Where(static lines => lines.Length > 0).Select(static lines => string.Join('\n', lines) + '\n'));
    }

    private static List<List<Finding>> Group(IEnumerable<Finding> items)
    {
        List<List<Finding>> groups = [];
        foreach (var item in items)
        {
            if (item.Subject.Length > 0 && groups is [.., [{ Subject.Length: > 0 } first, ..] last] && first.Title == item.Title)
            {
                last.Add(item);
            }
            else
            {
                groups.Add([item]);
            }
        }

        return groups;
    }

    private static string[] Fix(string start, Finding item) =>
        item.Fix.Length > 0 ? [start + item.Fix.ReplaceLineEndings('\n' + new string(' ', start.Length))] : [];

    private string[] Head(ResultFindings findings) =>
    [
        .. Line(findings.Headline).Select(line => Paint(line, findings.HeadlineSeverity ?? findings.Overall)),
        .. findings.Context.SelectMany(Line),
        .. findings.Reasons.SelectMany(item =>
            Marked("-", item.Severity, item.Statement).Concat(Details(item)).Concat(Indented(2, item.More))),
        .. ResultFindings.AdviceOf(findings.Reasons).SelectMany(Line),
    ];

    private string[] Paragraph(Finding item) =>
    [
        .. Heading(item),
        .. Field(item.Severity >= Severity.Warning ? "Cause:" : "Status:", item.Text),
        .. Field("Evidence:", item.Evidence),
        .. Field("Affects:", item.Affects),
        .. Field("Next:", item.Advice, item.Link),
        .. Fix("  Run:".PadRight(LabelWidth), item),
        .. Field("Effect:", item.Effect),
        .. Indented(2, item.More),
    ];

    private string[] SharedParagraph(List<Finding> items)
    {
        List<string> lines = [];
        foreach (var (index, item) in items.Index())
        {
            if (index == 0 || item.Severity != items[index - 1].Severity)
            {
                lines.AddRange(Heading(item));
            }

            lines.AddRange([.. Wrap("  ", item.Statement, indent: 6), .. Details(item), .. Indented(2, item.More)]);
        }

        return [.. lines, .. Indented(2, ResultFindings.AdviceOf(items))];
    }

    private string[] Details(Finding item) =>
        [.. Indented(4, [.. item.Evidence, item.Affects]), .. Fix("    ", item), .. Indented(4, item.Effect)];

    private string[] Section(FindingsSection section) => section is { Table: { Rows.IsEmpty: false } table, Chart: "" }
        ? [.. TableText.Lines(table, terminal?.Columns, PaintCell)]
        : [.. section.Lines.SelectMany(Line)];

    private IEnumerable<string> Heading(Finding item) => Marked(item.Severity.ToString().ToUpperInvariant(), item.Severity, item.Title);

    private IEnumerable<string> Marked(string mark, Severity severity, string text) =>
        WordWrap.Lines($"{mark} ", text, mark.Length + 1, _width)
            .Select((line, index) => index == 0 ? Paint(mark, severity) + line[mark.Length..] : line);

    private IEnumerable<string> Field(string label, params string[] texts) => texts.Where(static text => text.Length > 0)
        .SelectMany((text, index) => Wrap((index == 0 ? $"  {label}" : "").PadRight(LabelWidth), text, LabelWidth));

    private IEnumerable<string> Indented(int indent, params IEnumerable<string> texts) =>
        texts.SelectMany(text => Wrap(new string(' ', indent), text, indent));

    private IEnumerable<string> Wrap(string start, string text, int indent) =>
        WordWrap.Lines(start, text, indent, Math.Min(_width, MaxParagraphWidth));

    private IEnumerable<string> Line(string text) => WordWrap.Lines("", text, text.StartsWith(' ') ? 4 : 2, _width);

    private string PaintCell(ResultColumn column, string text) => (column.Key, text.Split(' ')[0].ToLowerInvariant()) switch
    {
        ("severity", "critical" or "unsafe") => Paint(text, Severity.Critical),
        ("severity", "warning") => Paint(text, Severity.Warning),
        ("severity", "info") => Paint(text, Severity.Info),
        ("severity", "ok" or "safe") => Paint(text, Severity.Ok),
        _ => text,
    };

    private string Paint(string text, Severity severity) => terminal is not { HasColor: true } ? text : severity switch
    {
        Severity.Critical => $"\e[1;31m{text}\e[0m",
        Severity.Warning => $"\e[1;33m{text}\e[0m",
        Severity.Info => $"\e[1;36m{text}\e[0m",
        _ => $"\e[1;32m{text}\e[0m",
    };
}
