using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Accounting;

/// <summary>How much can be written by a CRUSH rule before the first of its OSDs is full.</summary>
internal static class RuleSpace
{
    private const int KiB = 10;

    // Every tick needs them, and they change only with the CRUSH map.
    private static readonly ConditionalWeakTable<CrushMap, ConcurrentDictionary<int, KeyValuePair<int, float>[]?>> KnownWeights = [];

    public static IReadOnlyDictionary<int, long> Of(OsdMap map, IReadOnlyDictionary<int, OsdStat> osds)
    {
        var available = new SortedList<int, long>();
        foreach (var (_, pool) in map.Client.Pools)
        {
            if (!available.ContainsKey(pool.CrushRule) && map.Client.Crush is { } crush)
            {
                var weights = KnownWeights.GetValue(crush, static _ => [])
                    .GetOrAdd(pool.CrushRule, static (rule, crush) => RuleWeights.Of(crush, rule)?.ToArray(), crush);
                available[pool.CrushRule] = AvailableOf(map, osds, weights);
            }
        }

        return available;
    }

    private static long AvailableOf(OsdMap map, IReadOnlyDictionary<int, OsdStat> osds, KeyValuePair<int, float>[]? weights)
    {
        if (weights is null || weights.Length == 0)
        {
            return weights is null ? -2 : 0; // What Ceph's digest carries for a rule that is not there: ENOENT.
        }

        var min = -1L;
        foreach (var (osd, weight) in weights)
        {
            if (weight == 0 || !osds.TryGetValue(osd, out var stat) || stat.Statfs.Total == 0)
            {
                continue; // It is out, or has not reported.
            }

            var unusable = (stat.Statfs.Total >> KiB) * (1.0 - map.Daemons.FullRatio);
            var available = Math.Max(0.0, (stat.Statfs.Available >> KiB) - unusable) * 1024.0;
            var projected = (long)(available / weight);
            if (min < 0 || projected < min)
            {
                min = projected;
            }
        }

        return min;
    }
}
