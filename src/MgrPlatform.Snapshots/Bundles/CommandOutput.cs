using System.Text.RegularExpressions;
using MgrPlatform.Snapshots.Reports;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Finds the JSON in a command's output. Collectors also save standard error, and the output of commands that failed.</summary>
internal static partial class CommandOutput
{
    public const string NotJson = "is not JSON";

    /// <summary>Why a file that starts with these bytes has no JSON, or null. It quotes no free text, which may hold a secret.</summary>
    public static string? FindProblem(Memory<byte> start)
    {
        var head = ReportText.HeadOf(ReportText.ToUtf8(start).Span);
        var json = JsonStart().Match(head);
        if (Failure().Match(json.Success ? head[..json.Index] : head) is { Success: true } failure)
        {
            return $"is the output of a failed command ({failure.Value})";
        }

        return json.Success ? null : NotJson;
    }

    /// <summary>The command whose JSON starts with these bytes, or null. Ceph always writes the members in the same order.</summary>
    public static string? Recognize(Memory<byte> start)
    {
        var head = ReportText.HeadOf(ReportText.ToUtf8(start).Span);
        if (JsonStart().Match(head) is not { Success: true } json || head.AsSpan(0, json.Index).Contains('\0'))
        {
            return null;
        }

        string[] keys = [.. Key().Matches(head, json.Index).Take(3).Select(static key => key.Groups[1].Value)];
        return keys switch
        {
            ["cluster_fingerprint", ..] or ["auth", "first_committed", ..] => BundleLayout.Report, // The second has sorted keys.
            ["pg_ready", "pg_map", ..] => BundleLayout.PgDump,
            ["epoch", "fsid", "created"] => BundleLayout.OsdDump,
            ["epoch", "fsid", "modified"] or ["epoch", "auth_epoch", _] => BundleLayout.MonDump,
            ["epoch", "active_gid", _] or ["epoch", _, "active_gid"] => BundleLayout.MgrDump,
            ["epoch", "default_fscid", _] or ["epoch", _, "default_fscid"] => BundleLayout.FsDump,
            ["devices", "id", "name"] => BundleLayout.CrushDump,
            ["section", "name", "value"] => BundleLayout.ConfigDump,
            _ => null,
        };
    }

    /// <summary>Changes the content in place, and keeps its line numbers.</summary>
    /// <exception cref="InvalidDataException">The content is not exactly one complete object or list.</exception>
    public static ReadOnlyMemory<byte> JsonOf(Memory<byte> content)
    {
        var text = ReportText.ToUtf8(content);
        var head = ReportText.HeadOf(text.Span);
        var match = JsonStart().Match(head);
        var start = match.Index + match.Length;
        var end = ReportText.CleanValue(text.Span, start) ?? throw new InvalidDataException("it is truncated");
        var rest = ReportText.HeadOf(text.Span[end..]);
        if (rest.TrimStart() is [',' or ']' or '}', ..])
        {
            throw new InvalidDataException("its beginning was cut off");
        }

        if (Failure().Match(rest) is { Success: true } failure)
        {
            throw new InvalidDataException($"the command failed ({failure.Value})");
        }

        // must-gather appends the output of each namespace's cluster to the same file.
        return JsonStart().IsMatch(rest)
            ? throw new InvalidDataException("it has the output of several commands")
            : ReportText.RequireUtf8(text[..end]);
    }

    /// <summary>Joined files and copied text can have invisible characters, which are not ASCII, before the JSON.</summary>
    [GeneratedRegex(@"(^|\r)[ \t\x80-\xff]*(report [0-9]+ *|dumped all *)?(?=\{|\[\s*[{\]])", RegexOptions.Multiline)]
    private static partial Regex JsonStart();

    [GeneratedRegex(@"""(\w{1,40})"" ?:")]
    private static partial Regex Key();

    [GeneratedRegex(@"^(Error E[A-Z]{2,15}\b|\[errno [0-9]{1,3}\]|Error initializing cluster client|timed out)", RegexOptions.Multiline)]
    private static partial Regex Failure();
}
