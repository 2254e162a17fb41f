using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Rest.Overview;

/// <summary>
/// What a health check means, and a command that shows more: <c>health-advice.tsv</c>. A fixed text cannot know the cluster's state, so
/// it must neither offer a change nor promise that data is safe.
/// </summary>
internal static partial class HealthAdvice
{
    private static readonly Dictionary<string, string[]> Rows = Read();

    /// <param name="detail">The check's first detail line, or else its summary. The affected daemon, PG or pool is taken from it.</param>
    public static (string Explanation, string Command) For(string code, string detail) => Rows.TryGetValue(code, out var row)
        ? (row[1], Blank().Replace(row[2], blank => Subject().Matches(detail).Select(found => found.Groups[blank.Groups[1].Value])
            .FirstOrDefault(static subject => subject.Success)?.Value ?? blank.Groups[1].Value.ToUpperInvariant()))
        : ("", "ceph health detail");

    private static Dictionary<string, string[]> Read()
    {
        using var table = new StreamReader(typeof(HealthAdvice).Assembly.GetManifestResourceStream("health-advice.tsv")!);
        return table.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split('\t'))
            .SelectMany(static row => row[0].Split(' '), static (row, code) => (code, row)).ToDictionary();
    }

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Blank();

    /// <summary>Matches only names that need no shell quoting, because operators paste the command into a shell.</summary>
    [GeneratedRegex(@"osd\.(?<osd>\d+)|mon\.(?<mon>[\w.-]+)|pg (?<pg>\d+\.[0-9a-f]+)|'(?<name>[\w.][\w.-]*)'")]
    private static partial Regex Subject();
}
