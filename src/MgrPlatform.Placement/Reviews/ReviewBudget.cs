using System.Diagnostics;

namespace MgrPlatform.Placement.Reviews;

/// <summary>Limits the simulations of one review. Each takes time in proportion to the cluster's PGs.</summary>
internal sealed class ReviewBudget(long pgCount, bool isThorough)
{
    private const int MinFixes = 3;
    private const int MaxFixes = 200;
    private const int Pgs = 50_000;
    private const int PgsIfThorough = 2_000_000;
    private const int MaxSeconds = 120;

    private readonly long _limit = Math.Clamp((isThorough ? PgsIfThorough : Pgs) / Math.Max(1, pgCount), MinFixes, MaxFixes);
    private readonly Dictionary<string, int> _counts = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    /// <summary>A fix that leaves the OSD map unchanged maps no PG, so it does not count.</summary>
    public void Refund(string kind) => _counts[kind]--;

    /// <summary>Counts by kind, so that many fixes of one kind do not displace all others.</summary>
    /// <returns>Why the fix may not be simulated; null if it may.</returns>
    public string? Take(string kind)
    {
        _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
        if (_counts[kind] > _limit)
        {
            return $"Only {_limit} fixes of this kind were assessed.";
        }

        return _watch.Elapsed.TotalSeconds > MaxSeconds ? $"The other fixes took more than {MaxSeconds} s to assess." : null;
    }
}
