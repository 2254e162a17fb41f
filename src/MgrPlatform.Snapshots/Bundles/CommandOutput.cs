using System.Text;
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

    /// <summary>Changes the content in place, and keeps its line numbers.</summary>
    /// <exception cref="InvalidDataException">The content is not exactly one complete object or list.</exception>
    public static ReadOnlyMemory<byte> JsonOf(Memory<byte> content)
    {
        var text = ReportText.ToUtf8(content);
        var head = ReportText.HeadOf(text.Span);
        var match = JsonStart().Match(head);
        var start = Encoding.UTF8.GetByteCount(head.AsSpan(0, match.Index + match.Length));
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
        return JsonStart().IsMatch(rest) ? throw new InvalidDataException("it has the output of several commands") : text[..end];
    }

    [GeneratedRegex(@"(^|\r)[\uFEFF \t]*(report [0-9]+ *|dumped all *)?(?=\{|\[\s*[{\]])", RegexOptions.Multiline)]
    private static partial Regex JsonStart();

    [GeneratedRegex(@"^(Error E[A-Z]{2,15}\b|\[errno [0-9]{1,3}\]|Error initializing cluster client|timed out)", RegexOptions.Multiline)]
    private static partial Regex Failure();
}
