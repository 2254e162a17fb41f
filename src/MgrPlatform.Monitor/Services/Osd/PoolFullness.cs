using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Maintains the fullness flags of pools, by which clients pause their writes. A pool is as full as the fullest up OSD on which its
/// rule can place data. Pure.
/// </summary>
internal static class PoolFullness
{
    private const OsdState Fullness = OsdState.NearFull | OsdState.BackfillFull | OsdState.Full;

    public static void Apply(PendingOsdMap map)
    {
        var anyIsFull = Enumerable.Range(0, map.MaxOsd).Any(osd => (map.StateOf(osd) & Fullness) != 0);
        Dictionary<int, OsdState> byRule = [];
        foreach (var id in map.PoolNames().Keys)
        {
            if (map.FindPool(id) is not { } pool)
            {
                continue;
            }

            var state = OsdState.None;
            if (anyIsFull && !byRule.TryGetValue(pool.CrushRule, out state))
            {
                state = DevicesOf(map.Crush, pool)
                    .Where(osd => map.IsUp(osd) && map.IsIn(osd))
                    .Aggregate(OsdState.None, (bits, osd) => bits | map.StateOf(osd));
                byRule[pool.CrushRule] = state;
            }

            var flags = (pool.Flags & ~(PoolFlags.Full | PoolFlags.NearFull | PoolFlags.BackfillFull)) | FullnessFlag(pool, state);
            if (flags != pool.Flags)
            {
                map.NewPools[id] = pool with { Flags = flags };
            }
        }
    }

    public static bool IsFullByQuota(PgPool pool) => (pool.Flags & PoolFlags.FullQuota) != 0;

    /// <summary>Describes the quota that the pool has reached, for the cluster log. Returns null if it has reached none.</summary>
    public static string? QuotaReached(PgPool pool, ObjectStatSum contents)
    {
        if (IsReached(pool.QuotaMaxBytes, contents[ObjectStat.Bytes]))
        {
            return $"max_bytes: {Sizes.Bytes(pool.QuotaMaxBytes)}";
        }

        return IsReached(pool.QuotaMaxObjects, contents[ObjectStat.Objects]) ? $"max_objects: {pool.QuotaMaxObjects}" : null;
    }

    /// <summary>Sets or clears <c>full_quota</c>. <see cref="Apply"/> then updates the <c>full</c> flag.</summary>
    public static PgPool WithQuotaReached(PgPool pool, bool isReached) =>
        pool with { Flags = isReached ? pool.Flags | PoolFlags.FullQuota : pool.Flags & ~PoolFlags.FullQuota };

    private static PoolFlags FullnessFlag(PgPool pool, OsdState osdStates)
    {
        if (osdStates.HasFlag(OsdState.Full) || IsFullByQuota(pool))
        {
            return PoolFlags.Full;
        }

        if (osdStates.HasFlag(OsdState.BackfillFull))
        {
            return PoolFlags.BackfillFull;
        }

        return osdStates.HasFlag(OsdState.NearFull) ? PoolFlags.NearFull : PoolFlags.None;
    }

    private static bool IsReached(ulong quota, long contents) => quota > 0 && contents >= 0 && (ulong)contents >= quota;

    public static IEnumerable<int> DevicesOf(CrushMap crush, PgPool pool)
    {
        var rule = pool.CrushRule < crush.Rules.Count ? crush.Rules[pool.CrushRule] : null;
        return rule is null
            ? []
            : rule.Steps.Where(static step => step.Operation == CrushOperation.Take).SelectMany(step => crush.DevicesBelow(step.First))
                .Distinct();
    }
}
