using System.Globalization;

namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>The late PGs that have no cause yet. Each rule takes those that it explains, so a PG belongs to one finding.</summary>
internal sealed class LatePgs(IEnumerable<Backlog> backlogs, DateTimeOffset now)
{
    private const int MaxPoolsShown = 6;

    public List<LatePg> Remaining { get; } = [.. backlogs.SelectMany(static backlog => backlog.Late.Select(pg => new LatePg(backlog, pg)))];

    public List<Finding> Findings { get; } = [];

    /// <summary>Adds a finding if a remaining PG matches. It completes the finding with the pools and their rates.</summary>
    public void Explain(Func<LatePg, bool> matches, Func<List<LatePg>, Finding> describe)
    {
        var isMatch = Remaining.ToLookup(matches);
        var taken = isMatch[true].ToList();
        if (taken.Count == 0)
        {
            return;
        }

        Remaining.Clear();
        Remaining.AddRange(isMatch[false]);
        var finding = describe(taken);
        var affected = taken.CountBy(static late => late.Backlog).OrderByDescending(static pair => pair.Value)
            .Select(static pair => pair.Key).ToList();
        if (finding.Harm != Harm.None)
        {
            affected.ForEach(backlog => backlog.Blockers.Add(finding.Id));
        }

        var counts = taken.CountBy(static late => late.Kind)
            .Select(static pair => Wording.Count(pair.Value, $"late {pair.Key.Name} scrub"));
        var pools = affected.Select(static backlog => backlog.Pool.Name).Distinct().ToList();
        Findings.Add(finding with
        {
            Evidence = [.. finding.Evidence, .. affected.Take(MaxPoolsShown).Select(Describe)],
            Affects = $"{Wording.List(counts)} in {(pools.Count == 1 ? "pool" : "pools")} {Wording.List(pools)}.",
            Explains = [.. affected.Select(static backlog => backlog.Kind.HealthCheck).Distinct()],
            Extent = taken.Count,
        });
    }

    public static string Duration(double seconds) => Wording.Duration(TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue)));

    private static string PerDay(Backlog backlog, double pgs)
    {
        var count = pgs.ToString(pgs < 10 ? "0.#" : "N0", CultureInfo.InvariantCulture);
        var hasBytes = backlog.Kind == ScrubKind.Deep && pgs * backlog.BytesPerPg >= 1;
        return hasBytes ? $"{count} PGs ({ByteSize.Format((long)(pgs * backlog.BytesPerPg))})" : $"{count} PGs";
    }

    private string Describe(Backlog backlog)
    {
        var achieved = backlog.AchievedPgsPerDay is { } pgs ? $"gets {PerDay(backlog, pgs)}" : "too few have finished to measure the rate";
        var text = $"Per day, pool {backlog.Pool.Name} needs {backlog.Kind.Name} scrubs of {PerDay(backlog, backlog.RequiredPgsPerDay)}, "
            + $"and {achieved}.";
        if (backlog.Forecast() is not { } seconds)
        {
            return text;
        }

        var date = now.AddSeconds(seconds).UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        return $"{text} It catches up in {Duration(seconds)}, at {date} UTC.";
    }
}
