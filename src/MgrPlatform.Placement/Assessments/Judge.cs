using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Finds what a change makes worse. A risk that the cluster already had is no reason.</summary>
internal sealed class Judge(Baseline baseline, Outlook before, Outlook after, Movement movement)
{
    /// <summary>The flags that keep data from moving.</summary>
    public const OsdMapFlags Holding = OsdMapFlags.NoRecover | OsdMapFlags.NoBackfill | OsdMapFlags.NoRebalance;

    private const double MuchData = 0.1;

    // Usage is reported with this precision.
    private const double NegligibleUsage = 0.001;

    // The default of osd_failsafe_full_ratio.
    private const float FailsafeRatio = 0.97f;
    private const OsdMapFlags Pausing = OsdMapFlags.PauseReads | OsdMapFlags.PauseWrites | OsdMapFlags.Full;

    private readonly FullRatios _ratios = FullRatios.Effective(after.Map);

    /// <summary>The unsafe ones first.</summary>
    public List<Reason> FindReasons()
    {
        var full = FindFullPools() ?? FindFull() ?? FindBlockedRecovery();
        var pgs = new PgJudge(baseline.Usage, before, after);
        var ofStates = baseline.Usage.Measured.Statistics is { } reports ? new PgStateJudge(reports, before, after).FindReasons() : [];
        Reason?[] reasons =
        [
            FindDeletedData(), FindPause(), .. pgs.FindHarm(), full, FindQuota(), FindPgLimit(), .. ofStates,
            .. pgs.FindWarnings(), FindNewStops(), FindNewOverflows(), full is null ? FindBackfillFull() ?? FindNearFull() : null,
            QuotaGrowth.Of(baseline, before, after)?.Reason, full is null ? FindResumedOverflow() : null,
            FindHighFullRatio() ?? FindUnorderedRatios(), FindMuchData(), FindUnusedClass(), FindUnknownSizes(), FindOldBuckets(),
        ];
        return [.. reasons.OfType<Reason>()];
    }

    private Reason? FindDeletedData()
    {
        var pools = before.Pools.Where(pool => !after.Pools.ContainsKey(pool.Key) && !pool.Value.IsEmpty).ToList();
        return pools is [var first, ..]
            ? Reason.Unsafe("data_deleted", $"The data of pool '{before.NameOf(first.Key)}'{AndMore(pools.Count, "pool")} is deleted.")
            : null;
    }

    private Reason? FindPause()
    {
        if ((after.Map.Client.Flags & ~before.Map.Client.Flags & Pausing) != 0)
        {
            return Reason.Unsafe("paused", "Client I/O is paused.");
        }

        return FindPoolsThatBecome(static (_, pool) => pool.Flags.HasFlag(PoolFlags.Eio)) is { } pools
            ? Reason.Unsafe("paused", $"All I/O to {pools} fails.")
            : null;
    }

    private Reason? FindQuota()
    {
        return FindPoolsThatBecome(IsOverQuota) is { } pools
            ? Reason.Unsafe("quota", $"Writes to {pools} stop, because the quota is already reached.")
            : null;

        bool IsOverQuota(long id, PgPool pool)
        {
            if (pool is { QuotaMaxBytes: 0, QuotaMaxObjects: 0 } || !baseline.Map.Client.Pools.ContainsKey(id))
            {
                return false;
            }

            var (bytes, objects) = baseline.Usage.Measured.ReportsOf(id).SumContents();
            return IsReached(pool.QuotaMaxBytes, bytes) || IsReached(pool.QuotaMaxObjects, objects);
        }

        static bool IsReached(ulong quota, long used) => quota > 0 && ulong.CreateSaturating(used) >= quota;
    }

    /// <returns>Such as "pool 'rbd' (and 1 other pool)"; null if the change makes no existing pool match.</returns>
    private string? FindPoolsThatBecome(Func<long, PgPool, bool> matches)
    {
        var pools = before.Pools.Keys.Intersect(after.Pools.Keys)
            .Where(id => matches(id, after.Map.Client.Pools[id]) && !matches(id, before.Map.Client.Pools[id]))
            .ToList();
        return pools is [var first, ..] ? $"pool '{after.NameOf(first)}'{AndMore(pools.Count, "pool")}" : null;
    }

    // The monitors mark a pool full if its rule can reach a full OSD, even if none of its PGs is there.
    private Reason? FindFullPools() => FindPoolsThatBecome(static (_, pool) => pool.Flags.HasFlag(PoolFlags.Full)) is { } pools
        ? Reason.Unsafe("full", $"Writes to {pools} stop, because its CRUSH rule then includes an OSD that is full.")
        : null;

    private Reason? FindFull()
    {
        var oldFull = FullRatios.Effective(before.Map).Full;
        if (FindFullNow(oldFull) is { } immediate)
        {
            return immediate;
        }

        var osds = FindOsds(osd => movement.Receives(osd)
            ? after.LevelOf(osd) >= LimitOfReceiver(osd) && !IsFilledOnlyByPendingData(osd)
            : after.LevelOf(osd) >= _ratios.Full && before.LevelOf(osd) < oldFull);
        return osds is null
            ? null
            : Reason.Unsafe("full", $"The data does not fit: {osds}, and backfill stops at {Percent(_ratios.BackfillFull)}.")
                with { NeedsBackfill = true };
    }

    // Recovery from a PG's log ignores backfillfull.
    private double LimitOfReceiver(int osd) => movement.IsBackfillTarget(osd) ? _ratios.BackfillFull : _ratios.Full;

    private bool IsFilledOnlyByPendingData(int osd) => PresentLevel(osd) + NegligibleUsage < _ratios.BackfillFull
        && before.LevelOf(osd) >= FullRatios.Effective(before.Map).BackfillFull
        && movement.BytesTo(osd) < NegligibleUsage * baseline.Usage.Find(osd)?.Size;

    private Reason? FindBackfillFull() => FindOsds(osd => movement.Receives(osd) && after.LevelOf(osd) >= _ratios.BackfillFull) is { } osds
        ? Reason.Warning("backfillfull", $"Data moves to an OSD that ends above backfillfull ({Percent(_ratios.BackfillFull)}): {osds}.")
        : null;

    // Unsetting a flag maps no PG, but it releases the moves that are pending.
    private Reason? FindResumedOverflow() => (before.Map.Client.Flags & ~after.Map.Client.Flags & Holding) != 0
        && FindOsds(osd => after.LevelOf(osd) >= _ratios.Full && after.LevelOf(osd) > PresentLevel(osd) + NegligibleUsage) is { } osds
            ? Reason.Warning("backfillfull", $"The data that the flag holds back does not fit: {osds}.")
            : null;

    // A new ratio applies at once, also to an OSD that backfill would empty later.
    private Reason? FindFullNow(double oldRatio)
    {
        var osds = after.Projection.Osds.Where(osd => IsFullNow(osd) && PresentLevel(osd) < oldRatio).ToList();
        return osds is [var first, ..]
            ? Reason.Unsafe("full", $"Writes stop, because osd.{first}{AndMore(osds.Count, "OSD")} is already above the new full ratio.")
            : null;
    }

    // Backfill checks only its target, but recovery does not start while any OSD of the PG is full.
    private Reason? FindBlockedRecovery()
    {
        var osds = after.Osds.Where(osd => movement.TakesPartInRecovery(osd) && IsFullNow(osd)).ToList();
        return osds is [var first, ..]
            ? Reason.Unsafe("full", $"PGs that move cannot recover, because osd.{first}{AndMore(osds.Count, "OSD")} is full.")
                with { NeedsBackfill = true }
            : null;
    }

    // Ceph hides the usage of an OSD that is out, but keeps its flag.
    private bool IsFullNow(int osd) => after.Map.IsUp(osd)
        && (PresentLevel(osd) is { } level ? level >= _ratios.Full : after.Map.StateOf(osd).HasFlag(OsdState.Full));

    private double? PresentLevel(int osd) => (double?)baseline.Usage.Find(osd)?.Used / baseline.Usage.Find(osd)?.Size;

    private Reason? FindHighFullRatio() => _ratios.Full > Math.Max(FailsafeRatio, FullRatios.Effective(before.Map).Full)
        ? Reason.Warning("full_ratio", $"With a full ratio above {Percent(FailsafeRatio)}, an OSD can fill up and then fail to start.")
        : null;

    private Reason? FindUnorderedRatios()
    {
        var configured = FullRatios.Of(after.Map);
        return configured.IsAscending || configured == FullRatios.Of(before.Map)
            ? null
            : Reason.Warning(
                "full_ratio",
                "The ratios nearfull, backfillfull and full are out of order, which causes HEALTH_ERR. "
                + $"The OSDs use {Percent(_ratios.NearFull)}, {Percent(_ratios.BackfillFull)} and {Percent(_ratios.Full)} instead.");
    }

    private Reason? FindNearFull()
    {
        var oldRatio = FullRatios.Effective(before.Map).NearFull;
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

    private Reason? FindUnusedClass()
    {
        var tree = CrushIndex.Of(after.Map.Client.Crush);
        var abandoned = before.Osds.Select(tree.ClassOf).Except(after.Osds.Select(tree.ClassOf)).OfType<string>().ToList();
        var idle = before.Osds.Count(osd => abandoned.Contains(tree.ClassOf(osd) ?? "") && after.Map.IsIn(osd) && tree.WeightOf(osd) > 0);
        return idle > 0
            ? Reason.Warning("unused_osds", $"No pool then stores data on the {Count(idle, "OSD")} of class {Join(abandoned)}.")
            : null;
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
            ? Reason.NotSimulated("The CRUSH tunables are older than hammer, so Ceph places data in new buckets differently.")
            : null;
    }

    private Reason? FindUnknownSizes()
    {
        var growing = after.Osds.Where(osd => after.PgsOn(osd) > before.PgsOn(osd) && movement.Receives(osd));
        var unknown = growing.Where(osd => after.LevelOf(osd) is null).ToList();
        var text = unknown switch
        {
            _ when movement.Bytes is null => "The size of some PGs that move is unknown",
            [var osd, ..] => $"The usage of osd.{osd}{AndMore(unknown.Count, "OSD")} is unknown",
            _ => null,
        };
        return text is null ? null : Reason.NoStatistics($"{text}, so the data may not fit.");
    }
}
