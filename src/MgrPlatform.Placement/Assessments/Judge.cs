using System.Globalization;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Finds what a change makes worse. A risk that the cluster already had is no reason.</summary>
internal sealed class Judge(Baseline baseline, Outlook before, Outlook after, Movement movement)
{
    private const double MuchData = 0.1;
    private const OsdMapFlags Pausing = OsdMapFlags.PauseReads | OsdMapFlags.PauseWrites | OsdMapFlags.Full;

    private readonly FullRatios _ratios = FullRatios.Of(after.Map);

    /// <summary>The unsafe ones first.</summary>
    public List<Reason> FindReasons()
    {
        var full = FindFull();
        Reason?[] reasons =
        [
            FindDeletedData(), FindLostData(), FindPause(), FindInactive(), FindUnplaced(), full, FindPgLimit(),
            FindDegraded(), FindFewerCopies(), FindNewStops(), FindNewOverflows(), full is null ? FindNearFull() : null,
            FindMuchData(), FindUnknownSizes(), FindOldBuckets(),
        ];
        return [.. reasons.OfType<Reason>()];
    }

    private static string Percent(double? share) => share?.ToString("0.0%", CultureInfo.InvariantCulture) ?? "unknown";

    private static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static string AndMore(int count, string noun) => count > 1 ? $" (and {Count(count - 1, $"other {noun}")})" : "";

    private Reason? FindDeletedData()
    {
        var pools = before.Pools.Where(pool => !after.Pools.ContainsKey(pool.Key) && pool.Value.Bytes != 0).ToList();
        return pools is [var first, ..]
            ? Reason.Unsafe("data_deleted", $"The data of pool '{before.NameOf(first.Key)}'{AndMore(pools.Count, "pool")} is deleted.")
            : null;
    }

    private Reason? FindLostData()
    {
        var pgs = DataLoss.Find(baseline, after.Map).ToList();
        var others = AndMore(pgs.Count, "PG");
        return pgs is [var (pg, osd), ..]
            ? Reason.Unsafe("data_lost", $"Data can be lost, because osd.{osd} may have the only current copy of PG {pg}{others}.")
            : null;
    }

    private Reason? FindPause() => (after.Map.Client.Flags & ~before.Map.Client.Flags & Pausing) != 0
        ? Reason.Unsafe("paused", "Client I/O is paused.")
        : null;

    private Reason? FindInactive() => FindIncrease(static pool => pool.Inactive) is { } pgs
        ? Reason.Unsafe("inactive", $"I/O stops for {pgs}, which will have fewer than min_size shards available.")
        : null;

    private Reason? FindUnplaced() => FindIncrease(static pool => pool.Unplaced) is { } pgs
        ? Reason.Unsafe("unplaced", $"CRUSH finds fewer than min_size OSDs for {pgs}, so the data has nowhere to go.")
        : null;

    private Reason? FindDegraded() => FindIncrease(static pool => pool.Degraded) is { } pgs
        ? Reason.Warning("degraded", $"There are too few OSDs for all shards of {pgs}, even after backfill.")
        : null;

    /// <returns>Such as "12 PGs of pool 'rbd'"; null if no pool's share of such PGs grows.</returns>
    private string? FindIncrease(Func<Outlook.PoolHealth, int> count)
    {
        var pools = after.Pools.Keys.Where(pool => ShareIn(after, pool) > ShareIn(before, pool)).ToList();
        var pgs = pools.Sum(pool => count(after.Pools[pool]));
        return pools is [var first, ..] ? $"{Count(pgs, "PG")} of pool '{after.NameOf(first)}'{AndMore(pools.Count, "pool")}" : null;

        double ShareIn(Outlook outlook, long pool) =>
            outlook.Pools.TryGetValue(pool, out var health) ? (double)count(health) / outlook.Map.Client.Pools[pool].PgCount : 0;
    }

    private Reason? FindFewerCopies()
    {
        foreach (var (id, old) in before.Map.Client.Pools.Where(pool => after.Pools.ContainsKey(pool.Key)))
        {
            var pool = after.Map.Client.Pools[id];
            var lost = before.Pools[id].Copies - after.Pools[id].Copies;
            var text = pool switch
            {
                _ when pool.Size < old.Size => $"keeps {pool.Size} copies instead of {old.Size}",
                _ when pool.MinSize < old.MinSize => $"accepts writes with {Count(pool.MinSize, "shard")} instead of {old.MinSize}",
                _ when pool.PgCount == old.PgCount && lost > 0 => $"lacks {Count(lost, "shard")} until they are recovered",
                _ => null,
            };
            if (text is not null)
            {
                return Reason.Warning("fewer_copies", $"Pool '{after.NameOf(id)}' {text}.");
            }
        }

        return null;
    }

    private Reason? FindFull()
    {
        var oldFull = FullRatios.Of(before.Map).Full;
        var osds = FindOsds(osd => after.UsedBy(osd) > before.UsedBy(osd)
            ? after.LevelOf(osd) >= _ratios.BackfillFull
            : after.LevelOf(osd) >= _ratios.Full && before.LevelOf(osd) < oldFull);
        return osds is null
            ? null
            : Reason.Unsafe("full", $"The data does not fit: {osds}, and backfill stops at {Percent(_ratios.BackfillFull)}.");
    }

    private Reason? FindNearFull()
    {
        var oldRatio = FullRatios.Of(before.Map).NearFull;
        var osds = FindOsds(osd => after.LevelOf(osd) >= _ratios.NearFull && !(before.LevelOf(osd) >= oldRatio));
        return osds is null ? null : Reason.Warning("nearfull", $"Usage passes nearfull ({Percent(_ratios.NearFull)}): {osds}.");
    }

    /// <returns>Such as "osd.3 reaches 91.0% (and 2 other OSDs)"; null if no OSD matches.</returns>
    private string? FindOsds(Func<int, bool> matches)
    {
        var osds = after.Osds.Where(matches).OrderByDescending(after.LevelOf).ToList();
        return osds is [var top, ..] ? $"osd.{top} reaches {Percent(after.LevelOf(top))}{AndMore(osds.Count, "OSD")}" : null;
    }

    private Reason? FindPgLimit()
    {
        var osds = after.Osds
            .Where(osd => after.PeakPgsOn(osd) > before.PeakPgsOn(osd) && after.PeakPgsOn(osd) > baseline.Settings.MaxPgs(after.Map, osd))
            .OrderByDescending(after.PeakPgsOn)
            .ToList();
        return osds is [var top, ..]
            ? Reason.Unsafe(
                "pg_limit",
                $"I/O stops, because osd.{top}{AndMore(osds.Count, "OSD")} needs {after.PeakPgsOn(top)} PGs while the data moves, and "
                + $"its limit is {baseline.Settings.MaxPgs(after.Map, top)} (mon_max_pg_per_osd times osd_max_pg_per_osd_hard_ratio).")
            : null;
    }

    // Buckets can be new, so failures are compared by their type.
    private Reason? FindNewStops()
    {
        var known = before.Failures.Found.SelectMany(static failure => failure.StoppedPgs.Keys.Select(pool => (failure.Domain.Type, pool)));
        var old = known.ToHashSet();
        var failures = after.Failures.Found
            .SelectMany(static failure => failure.StoppedPgs.Select(pool => (failure.Domain, Pool: pool.Key, Pgs: pool.Value)))
            .Where(stop => !old.Contains((stop.Domain.Type, stop.Pool)) && IsExpected(stop.Domain.Type, stop.Pool))
            .OrderBy(static stop => stop.Domain.Osds.Length)
            .ToList();
        if (failures is not [var first, ..])
        {
            return null;
        }

        var others = AndMore(failures.DistinctBy(static stop => stop.Domain.Name).Count(), "failure");
        var effect = $"stop {Count(first.Pgs, "PG")} of pool '{after.NameOf(first.Pool)}'";
        return Reason.Warning("failure_stops_io", $"The loss of {Describe(first.Domain)} would then {effect}{others}.");

        bool IsExpected(string type, long pool) => after.Failures.IsExpected(type, pool) || before.Failures.IsExpected(type, pool);
    }

    private Reason? FindNewOverflows()
    {
        var fitted = before.Failures.Domains.Select(Describe).ToHashSet();
        var overflowed = before.Failures.Found.Where(static failure => failure.Overflow is not null);
        fitted.ExceptWith(overflowed.Select(static failure => Describe(failure.Domain)));
        var failures = after.Failures.Found
            .Where(failure => failure is { Overflow: not null, IsExpected: true } && fitted.Contains(Describe(failure.Domain)))
            .OrderBy(static failure => failure.Domain.Osds.Length)
            .ToList();
        return failures is [{ Overflow: var (osd, level) } first, ..]
            ? Reason.Warning(
                "failure_does_not_fit",
                $"Recovery from the loss of {Describe(first.Domain)} would then fill osd.{osd} to {Percent(level)}"
                + $"{AndMore(failures.Count, "failure")}.")
            : null;
    }

    private static string Describe(FailureDomain domain) => domain.Type == FailureDomain.Osd ? domain.Name : $"{domain.Type} {domain.Name}";

    private Reason? FindMuchData()
    {
        var share = (double?)movement.Bytes / before.Pools.Sum(pool => pool.Value.Bytes * before.Map.Client.Pools[pool.Key].Size);
        return share > MuchData ? Reason.Warning("much_data", $"The change moves {Percent(share)} of the cluster's data.") : null;
    }

    /// <summary>The simulation creates only straw2 buckets. Ceph creates an older kind if the tunables do not allow those.</summary>
    private Reason? FindOldBuckets()
    {
        const uint Straw2 = 1 << (int)CrushAlgorithm.Straw2;
        if (before.Map.Client.Crush is not { } old || after.Map.Client.Crush is not { } crush
            || (crush.Tunables.AllowedBucketAlgorithms & Straw2) != 0)
        {
            return null;
        }

        return crush.Buckets.Any(bucket => bucket is { Algorithm: CrushAlgorithm.Straw2 } && old.BucketOf(bucket.Id) is null)
            ? Reason.Warning("not_simulated", "The CRUSH tunables are older than hammer, so Ceph places data in new buckets differently.")
            : null;
    }

    private Reason? FindUnknownSizes()
    {
        var unknown = after.Osds.Where(osd => after.PgsOn(osd) > before.PgsOn(osd) && after.LevelOf(osd) is null).ToList();
        var text = unknown switch
        {
            _ when baseline.IsStale => "The cluster's state is out of date",
            _ when movement.Bytes is null => "The size of some PGs that move is unknown",
            [var osd, ..] => $"The usage of osd.{osd}{AndMore(unknown.Count, "OSD")} is unknown",
            _ => null,
        };
        return text is null ? null : Reason.Warning("unknown_sizes", $"{text}, so the data may not fit.");
    }
}
