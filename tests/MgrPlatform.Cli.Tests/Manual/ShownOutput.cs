using System.Text.RegularExpressions;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>
/// The output that a page shows. A line <c>...</c> matches any number of lines, and <c>...</c> within a line matches any text. UUIDs,
/// times of day and durations match any other value of their kind. Trailing spaces are ignored.
/// </summary>
internal sealed partial class ShownOutput(IReadOnlyList<string> lines)
{
    private const string Omitted = "...";

    /// <summary>Whether this is the whole output of a command that has exited.</summary>
    public bool Matches(string output)
    {
        var pattern = string.Concat(lines.Select(static line => line == Omitted ? @"(.*\n)*" : $@"{PatternOf(line)}\n"));
        var printed = output.Trim() == "" ? [] : output.TrimEnd().Split('\n');
        return Regex.IsMatch(string.Concat(printed.Select(static line => $"{Normalize(line)}\n")), $@"\A{pattern}\z");
    }

    /// <summary>Finds the shown lines, in order, in the output of a running command, which can log other lines between them.</summary>
    /// <returns>The index after the last matching line, or null if a line is missing.</returns>
    public int? FindIn(IReadOnlyList<string> printed, int start)
    {
        var index = start;
        foreach (var line in lines.Where(static line => line != Omitted))
        {
            while (index < printed.Count && !Regex.IsMatch(Normalize(printed[index]), $"^{PatternOf(line)}$"))
            {
                index++;
            }

            if (index == printed.Count)
            {
                return null;
            }

            index++;
        }

        return index;
    }

    public override string ToString() => string.Join('\n', lines);

    private static string PatternOf(string line) => string.Join(".*", Normalize(line).Split(Omitted).Select(Regex.Escape));

    private static string Normalize(string line)
    {
        var text = Uuid().Replace(line.TrimEnd(), "<uuid>");
        text = TimeOfDay().Replace(text, "<time>");
        return Duration().Replace(text, "<duration>");
    }

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Uuid();

    [GeneratedRegex(@"\b\d\d:\d\d:\d\d\b")]
    private static partial Regex TimeOfDay();

    [GeneratedRegex(@"\b\d+(\.\d+)?(ms|s|m)\b")]
    private static partial Regex Duration();
}
