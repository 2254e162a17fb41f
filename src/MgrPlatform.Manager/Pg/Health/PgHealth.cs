using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Health;

/// <summary>The health checks that ceph-mgr 16.2 raises from the PG map, with the same messages.</summary>
public static class PgHealth
{
    /// <summary>The checks, sorted by code. Where Ceph truncates a list, this keeps the first PGs by ID.</summary>
    public static SortedDictionary<string, HealthCheck> Check(PgMapSnapshot map, CheckClock clock, PgHealthOptions options)
    {
        var checks = new SortedDictionary<string, HealthCheck>(StringComparer.Ordinal);
        new StateChecks(map, clock, options).AddTo(checks);
        AddObjects(map, options, checks);
        new PoolChecks(map, clock, options).AddTo(checks);
        new OsdChecks(map, clock, options).AddTo(checks);
        new ScrubChecks(map, clock, options).AddTo(checks);
        AddSnapTrimming(map, options, checks);
        return checks;
    }

    private static void AddObjects(PgMapSnapshot map, PgHealthOptions options, SortedDictionary<string, HealthCheck> checks)
    {
        var sum = map.Sum.Stats;
        if (sum[ObjectStat.ScrubErrors] is not 0 and var errors)
        {
            checks["OSD_SCRUB_ERRORS"] = new HealthCheck(HealthSeverity.Error, $"{errors} scrub errors", [], errors);
        }

        var copies = sum[ObjectStat.ObjectCopies];
        if (options.WarnsOfMisplaced && sum[ObjectStat.ObjectsMisplaced] is not 0 and var misplaced && copies > 0)
        {
            checks["OBJECT_MISPLACED"] = new HealthCheck(
                HealthSeverity.Warning, PgTraffic.ShareText("misplaced", misplaced, copies), [], misplaced);
        }

        if (sum[ObjectStat.ObjectsUnfound] is not 0 and var unfound && sum[ObjectStat.Objects] is not 0 and var objects)
        {
            checks["OBJECT_UNFOUND"] = new HealthCheck(
                HealthSeverity.Warning, PgTraffic.ShareText("unfound", unfound, objects), Unfound(map, options.MaxDetail), unfound);
        }
    }

    private static List<string> Unfound(PgMapSnapshot map, int limit)
    {
        var detail = new List<string>();
        foreach (var pool in map.Pools)
        {
            for (var seed = 0; seed < pool.Pgs.Count && detail.Count <= limit; seed++)
            {
                if (pool.Pgs.Counters(seed).CountOf(ObjectStat.ObjectsUnfound) is not 0 and var count)
                {
                    detail.Add($"pg {new PgId(pool.Id, (uint)seed)} has {count} unfound objects");
                }
            }
        }

        return detail.Count > limit ? [.. detail, "(additional pgs left out for brevity)"] : detail;
    }

    private static void AddSnapTrimming(PgMapSnapshot map, PgHealthOptions options, SortedDictionary<string, HealthCheck> checks)
    {
        var limit = options.SnapTrimQueueLimit;
        if (limit == 0)
        {
            return;
        }

        List<KeyValuePair<PgId, PgInfo>> slow = [];
        foreach (var pool in map.Pools)
        {
            foreach (var seed in pool.Pgs.Search(page => page.MaxSnapTrimQueue >= limit, pg => pg.SnapTrimQueueLength >= limit))
            {
                slow.Add(new(new PgId(pool.Id, (uint)seed), pool.Pgs.Info(seed)));
            }
        }

        if (slow.Count == 0)
        {
            return;
        }

        var detail = slow.Take(options.MaxDetail - 1)
            .Select(static group => $"snap trim queue for pg {group.Key} at {group.Value.SnapTrimQueueLength}").ToList();
        if (slow.Count > detail.Count)
        {
            detail.Add("...more pgs affected");
        }

        var longest = slow.MaxBy(static group => group.Value.SnapTrimQueueLength);
        detail.Add($"longest queue on pg {longest.Key} at {longest.Value.SnapTrimQueueLength}");
        detail.Add("try decreasing \"osd snap trim sleep\" and/or increasing \"osd pg max concurrent snap trims\".");
        checks["PG_SLOW_SNAP_TRIMMING"] = new HealthCheck(
            HealthSeverity.Warning,
            $"snap trim queue for {slow.Count} pg(s) >= {limit} (mon_osd_snap_trim_queue_warn_on)",
            detail,
            slow.Count);
    }
}
