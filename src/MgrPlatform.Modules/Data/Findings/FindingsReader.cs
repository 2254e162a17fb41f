using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Tables;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Data.Findings;

/// <summary>Reads the <c>findings</c> of a command's result. A <see cref="FormatException"/> names the member that is wrong.</summary>
/// <param name="where">The path of the object, such as <c>items[0].</c></param>
internal sealed class FindingsReader(JsonElement json, string where)
{
    private const int MaxLines = 100_000;

    private static readonly string[] Severities = Array.ConvertAll(Enum.GetValues<Severity>(), ResultFindings.NameOf);

    public static ResultFindings Read(JsonElement findings) => findings.ValueKind == JsonValueKind.Object
        ? ResultFindings.Read(new FindingsReader(findings, ""))
        : throw new FormatException("'findings' is not an object");

    public FormatException Invalid(string name, string problem) => new($"'{where}{name}' {problem}");

    public T[] Records<T>(string name, int max, Func<FindingsReader, T> read) =>
        [.. Objects(json, name, max).Select((item, index) => read(new FindingsReader(item, $"{name}[{index}].")))];

    public ResultTable? Table(string name) => TryGet(json, name, out var table) ? ResultTable.Read(table) : null;

    public Dictionary<string, string> Pairs(string name)
    {
        Dictionary<string, string> pairs = [];
        if (!TryGet(json, name, out var value))
        {
            return pairs;
        }

        if (value.ValueKind != JsonValueKind.Object)
        {
            throw Invalid(name, "is not an object");
        }

        foreach (var member in value.EnumerateObject())
        {
            pairs[member.Name] = member.Value.ToString();
        }

        return pairs;
    }

    public Severity Level(string name) => (Severity)Array.IndexOf(Severities, Choice(json, name, where, Severities));

    public Severity? OptionalLevel(string name) => TryGet(json, name, out _) ? Level(name) : null;

    public string OptionalChoice(string name, string[] choices) => TryGet(json, name, out _) ? Choice(json, name, where, choices) : "";

    public string RawText(string name) => TryGet(json, name, out var value) ? value.ToString() : "";

    public string Line(string name) => TryGet(json, name, out var value) ? Printable(value, where + name) : "";

    public string[] Lines(string name) =>
        [.. List(json, name, where, MaxLines).Select((line, index) => Printable(line, $"{where}{name}[{index}]"))];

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
