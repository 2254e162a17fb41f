using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Tables;
using static MgrPlatform.Modules.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Findings;

/// <summary>Reads the <c>findings</c> of a command's result. A <see cref="FormatException"/> names the member that is wrong.</summary>
internal static class FindingsReader
{
    private const int MaxEntries = 100_000;
    private const int MaxSections = 16;
    private const int MaxArgumentNames = 16;

    private static readonly string[] Severities = Array.ConvertAll(Enum.GetValues<Severity>(), ResultFindings.NameOf);
    private static readonly string[] FailLevels = ["critical", "warning", "info", "unsafe", "incomplete"];
    private static readonly string[] Charts = ["bars", "usage"];

    public static ResultFindings Read(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("'findings' is not an object");
        }

        Finding[] items = [.. Objects(json, "items", MaxEntries).Select(ReadFinding)];
        if (items.SelectMany(static item => item.Arguments.Keys).Distinct().Count() > MaxArgumentNames)
        {
            throw new FormatException($"the 'args' of the items have more than {MaxArgumentNames} different names");
        }

        return new ResultFindings(items)
        {
            Headline = Line(json, "headline", ""),
            HeadlineSeverity = TryGet(json, "severity", out _) ? ReadSeverity(json, "") : null,
            Context = Lines(json, "context", ""),
            Sections = [.. Objects(json, "sections", MaxSections).Select(ReadSection)],
            Summary = Lines(json, "summary", ""),
            Incomplete = Line(json, "incomplete", ""),
            FailOn = OptionalChoice(json, "fail_on", "", FailLevels),
            Failure = Line(json, "failure", ""),
        };
    }

    private static Finding ReadFinding(JsonElement json, int index)
    {
        var where = $"items[{index}].";
        var text = Line(json, "text", where);
        return new Finding(ReadSeverity(json, where), text.Length > 0 ? text : throw new FormatException($"'{where}text' is missing"))
        {
            Title = Line(json, "title", where),
            Subject = Line(json, "subject", where),
            Evidence = Lines(json, "evidence", where),
            Affects = Line(json, "affects", where),
            Advice = Line(json, "advice", where),
            Link = Line(json, "link", where),
            Fix = Line(json, "fix", where),
            Effect = Line(json, "effect", where),
            More = Line(json, "more", where),
            Arguments = ReadArguments(json, where),
        };
    }

    private static FindingsSection ReadSection(JsonElement json, int index)
    {
        var where = $"sections[{index}].";
        var table = TryGet(json, "table", out var given) ? ResultTable.Read(given) : null;
        var lines = Lines(json, "lines", where);
        return table is not null && lines.Length > 0
            ? throw new FormatException($"'{where}lines' cannot be combined with a table")
            : new FindingsSection(Line(json, "title", where), lines, table, OptionalChoice(json, "chart", where, Charts));
    }

    private static Dictionary<string, string> ReadArguments(JsonElement finding, string where)
    {
        Dictionary<string, string> arguments = [];
        if (!TryGet(finding, "args", out var json))
        {
            return arguments;
        }

        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException($"'{where}args' is not an object");
        }

        foreach (var member in json.EnumerateObject())
        {
            arguments[member.Name] = FindingsPage.HasColumn(member.Name)
                ? throw new FormatException($"'{where}args' has the reserved name '{member.Name}'")
                : member.Value.ToString();
        }

        return arguments;
    }

    private static Severity ReadSeverity(JsonElement json, string where) =>
        (Severity)Array.IndexOf(Severities, Choice(json, "severity", where, Severities));

    private static string OptionalChoice(JsonElement json, string name, string where, string[] choices) =>
        TryGet(json, name, out _) ? Choice(json, name, where, choices) : "";

    private static string Line(JsonElement json, string name, string where) =>
        TryGet(json, name, out var value) ? Printable(value, where + name) : "";

    private static string[] Lines(JsonElement json, string name, string where) =>
        [.. List(json, name, where, MaxEntries).Select((line, index) => Printable(line, $"{where}{name}[{index}]"))];

    // A name from the cluster must not forge a line or control the terminal. Format characters can reverse the text of a fix.
    private static string Printable(JsonElement value, string path)
    {
        var text = value.ValueKind == JsonValueKind.String
            ? ControlCharacters.Replace(value.GetString()!)
            : throw new FormatException($"'{path}' is not a string");
        return Ascii.IsValid(text)
            ? text
            : string.Concat(text.Select(static letter => char.GetUnicodeCategory(letter) == UnicodeCategory.Format ? '?' : letter));
    }
}
