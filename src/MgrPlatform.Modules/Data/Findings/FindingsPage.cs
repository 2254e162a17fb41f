using System.Text.Json;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Tables;

namespace MgrPlatform.Modules.Data.Findings;

/// <summary>Writes findings as the sections of a console page.</summary>
internal sealed class FindingsPage(Utf8JsonWriter json)
{
    private const int FormatVersion = 1;

    private static readonly Column[] Columns =
    [
        new("finding", "Finding", static item => item.Title),
        new("severity", "Severity", static item => ResultFindings.NameOf(item.Severity)),
        new("reason", "Reason", static item => item.Statement),
        new("evidence", "Evidence", static item => string.Join(' ', item.Evidence)),
        new("affects", "Affects", static item => item.Affects),
        new("advice", "Next step", static item => $"{item.Advice} {item.Link}".Trim()),
        new("fix", "Run", static item => item.Fix),
        new("effect", "Effect", static item => item.Effect),
        new("more", "More", static item => item.More),
    ];

    public static bool HasColumn(string key) => Array.Exists(Columns, column => column.Key == key);

    public void Write(ResultFindings findings)
    {
        json.WriteStartObject();
        json.WriteNumber("findings", FormatVersion);
        json.WriteString("severity", ResultFindings.NameOf(findings.Overall));
        json.WriteBoolean("complete", findings.Incomplete.Length == 0);
        json.WriteStartArray("sections");

        // Good news must not hide bad news, whichever of the two banners has it.
        foreach (var banner in Banners(findings).OrderByDescending(static banner => banner.Severity))
        {
            WriteNote(banner);
        }

        WriteList([.. findings.Titled]);
        Array.ForEach(findings.Sections, WriteSection);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static Note[] Banners(ResultFindings findings)
    {
        Line[] lines =
        [
            .. Plain(findings.Context),
            .. findings.Reasons.SelectMany(static item =>
                Plain([.. item.Evidence, item.Affects, item.Fix, item.Effect, item.More]).Prepend(new Line(item.Severity, item.Statement))),
            .. Plain(ResultFindings.AdviceOf(findings.Reasons)),
        ];
        var summary = findings.ClosingLines;
        return
        [
            new(findings.Headline, findings.HeadlineSeverity ?? findings.Overall, lines),
            new(summary.FirstOrDefault(""), findings.Overall, Plain(summary.Skip(1))),
        ];
    }

    private static Line[] Plain(IEnumerable<string> texts) =>
        [.. texts.Where(static text => text.Length > 0).Select(static text => new Line(null, text.Trim()))];

    private void WriteSection(FindingsSection section)
    {
        if (section.Table is { Rows.IsEmpty: false } table)
        {
            var limited = table.Columns.Where(column => section.Chart == "usage" && column.Kind == CellKind.Percent);
            StartTable(section.Chart.Length > 0 ? "bars" : "table", section.Title, [], [.. limited.Select(static column => column.Key)]);
            TableFormats.WriteWithColumns(json, table);
            json.WriteEndObject();
        }
        else if (section.Lines.Length > 0)
        {
            WriteNote(new Note(section.Title, null, Plain(section.Lines)));
        }
    }

    private void WriteNote(Note note)
    {
        if (note is { Title: "", Lines: [] })
        {
            return;
        }

        json.WriteStartObject();
        json.WriteString("view", "note");
        json.WriteString("title", note.Title);
        WriteSeverity(note.Severity);
        json.WriteObjects("lines", note.Lines, line =>
        {
            WriteSeverity(line.Severity);
            json.WriteString("text", line.Text);
        });
        json.WriteEndObject();
    }

    private void WriteList(Finding[] items)
    {
        if (items.Length == 0)
        {
            return;
        }

        var names = items.SelectMany(static item => item.Args.Keys).Distinct();
        Column[] all = [.. Columns, .. names.Select(name => new Column(name, name, item => item.Args.GetValueOrDefault(name, "")))];
        StartTable("list", "Findings", Columns.Select(static column => column.Key), []);
        json.WriteStartObject();
        json.WriteObjects("columns", all, column =>
        {
            json.WriteString("key", column.Key);
            json.WriteString("title", column.Title);
            json.WriteString("kind", "text");
        });
        json.WriteStartArray("rows");
        Array.ForEach(items, item => WriteTexts(all.Select(column => column.Cell(item))));
        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndObject();
    }

    /// <param name="limited">The keys of the columns that are compared with nearfull.</param>
    private void StartTable(string view, string title, IEnumerable<string> shown, string[] limited)
    {
        json.WriteStartObject();
        json.WriteString("view", view);
        json.WriteString("title", title);
        json.WritePropertyName("columns");
        WriteTexts(shown);
        json.WriteObjects<string[]>("thresholds", limited.Length > 0 ? [limited] : [], keys =>
        {
            json.WritePropertyName("columns");
            WriteTexts(keys);
            json.WriteString("level", "warning");
            json.WriteString("from", "nearfull");
        });
        json.WritePropertyName("table");
    }

    private void WriteSeverity(Severity? severity) => json.WriteString("severity", severity is { } set ? ResultFindings.NameOf(set) : "");

    private void WriteTexts(IEnumerable<string> texts) => json.WriteList(texts, json.WriteStringValue);

    private sealed record Column(string Key, string Title, Func<Finding, string> Cell);

    private sealed record Line(Severity? Severity, string Text);

    private sealed record Note(string Title, Severity? Severity, Line[] Lines);
}
