using System.Collections.Immutable;
using System.Text;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>Limits the health details of one module, because the monitors and every reader of <c>health</c> pay for them.</summary>
internal static class HealthBudget
{
    public const int MaxBytes = 256 << 10;

    /// <summary>The JSON around a line in the document.</summary>
    private const int BytesPerLine = 24;

    /// <summary>Shortens the longest details. Every check keeps its severity, summary and count.</summary>
    /// <returns>Whether any line was removed.</returns>
    public static bool Truncate(IDictionary<string, HealthCheck> checks, int maxBytes = MaxBytes)
    {
        var (bytesLeft, checksLeft) = (maxBytes, checks.Count);
        var isTruncated = false;

        // The smallest first: what they leave of their equal share goes to the larger ones.
        foreach (var (code, check) in checks.OrderBy(static pair => pair.Value.Detail.Sum(SizeOf)).ToList())
        {
            var kept = TakeWithin(check.Detail, bytesLeft / checksLeft--);
            bytesLeft -= kept.Sum(SizeOf);
            if (kept.Length < check.Detail.Length)
            {
                checks[code] = check with { Detail = kept.Add($"({check.Detail.Length - kept.Length} more lines are not shown)") };
                isTruncated = true;
            }
        }

        return isTruncated;
    }

    private static ImmutableArray<string> TakeWithin(ImmutableArray<string> lines, int bytes)
    {
        var count = 0;
        while (count < lines.Length && SizeOf(lines[count]) <= bytes)
        {
            bytes -= SizeOf(lines[count++]);
        }

        return lines[..count];
    }

    private static int SizeOf(string line) => Encoding.UTF8.GetByteCount(line) + BytesPerLine;
}
