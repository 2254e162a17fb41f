using MgrPlatform.Wire.Maps.Osd;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>The fullest OSD once the pools whose quota a change raises have grown to it. A quota often protects the other pools.</summary>
/// <param name="Pools">Such as "pool 'rbd' (and 1 other pool)".</param>
/// <param name="Level">It is infinite if a quota that was reached is removed, and null if the usage is unknown.</param>
internal sealed record QuotaGrowth(string Pools, int Osd, double? Level, double Limit)
{
    public const string Code = "quota_does_not_fit";

    /// <summary>Ceph enforces a quota some seconds late, and the other pools grow too.</summary>
    private const double Margin = 0.05;

    /// <summary>The default of <c>osd_max_object_size</c>.</summary>
    private const double LargestObject = 128 << 20;

    public string Text => Level switch
    {
        null => $"The usage of {Pools} or its OSDs is unknown, so the new quota may not fit.",
        double.PositiveInfinity => $"Without its quota, {Pools} can fill its OSDs, which stops the writes to all their pools.",
        _ when Level < Limit => $"When {Pools} has grown to its new quota, the fullest of its OSDs is osd.{Osd} at {Percent(Level)}.",
        _ => $"The new quota of {Pools} does not fit: it lets osd.{Osd} reach {Percent(Level)}, and a full OSD stops the writes "
            + "to all its pools.",
    };

    public Reason? Reason => Level < Limit ? null : Reason.Warning(Code, Text);

    /// <summary>Null if the change lets no pool store more.</summary>
    public static QuotaGrowth? Of(Baseline baseline, Outlook before, Outlook after)
    {
        var growth = after.Pools.Keys.Intersect(before.Pools.Keys).Where(baseline.Usage.Measured.Map.Client.Pools.ContainsKey)
            .Where(id => IsRaised(before.Map.Client.Pools[id], after.Map.Client.Pools[id], ContentsOf(id)))
            .ToDictionary(static id => id, id => BytesAdmitted(after.Map.Client.Pools[id], ContentsOf(id)));
        Dictionary<int, double?> added = [];
        foreach (var (id, bytes) in growth)
        {
            var cursor = after.Mapper.OpenPool(id);
            var isKnown = after.Pools[id].Bytes is not null && !baseline.IsStale;
            var perShard = isKnown ? bytes / cursor.Count / baseline.Usage.Measured.ReportsOf(id).DataShards : (double?)null;
            for (var seed = 0u; seed < cursor.Count; seed++)
            {
                cursor.MoveTo(seed);
                foreach (var osd in cursor.Up)
                {
                    added[osd] = added.GetValueOrDefault(osd, 0) + perShard;
                }
            }
        }

        added.Remove(Shards.NoOsd);
        if (added.Count == 0)
        {
            return null;
        }

        var fullest = added.Keys.MaxBy(osd => LevelOf(osd) ?? double.MaxValue);
        var ratios = FullRatios.Effective(after.Map);
        var pools = $"pool '{after.NameOf(growth.Keys.First())}'{AndMore(growth.Count, "pool")}";
        return new QuotaGrowth(pools, fullest, LevelOf(fullest), Math.Max(ratios.BackfillFull, ratios.Full - Margin));

        (long Bytes, long Objects) ContentsOf(long pool) => baseline.Usage.Measured.ReportsOf(pool).SumContents();

        double? LevelOf(int osd) => after.LevelOf(osd) + (added[osd] / baseline.Usage.Find(osd)?.Size);
    }

    /// <summary>Removing a quota counts only while it holds writes back, because a pool without one is the normal case.</summary>
    private static bool IsRaised(PgPool old, PgPool pool, (long Bytes, long Objects) contents)
    {
        return Rises(old.QuotaMaxBytes, pool.QuotaMaxBytes, contents.Bytes)
            || Rises(old.QuotaMaxObjects, pool.QuotaMaxObjects, contents.Objects);

        static bool Rises(ulong from, ulong to, long used) => from > 0 && (to > from || (to == 0 && ulong.CreateSaturating(used) >= from));
    }

    /// <summary>It assumes that new objects are as large as the present ones. If those have no data, it assumes the worst.</summary>
    private static double BytesAdmitted(PgPool pool, (long Bytes, long Objects) contents)
    {
        var byBytes = pool.QuotaMaxBytes > 0 ? (double)pool.QuotaMaxBytes - contents.Bytes : double.PositiveInfinity;
        var objectSize = contents.Bytes > 0 ? (double)contents.Bytes / Math.Max(1, contents.Objects) : LargestObject;
        var byObjects = pool.QuotaMaxObjects > 0
            ? ((double)pool.QuotaMaxObjects - contents.Objects) * objectSize
            : double.PositiveInfinity;
        return Math.Max(0, Math.Min(byBytes, byObjects));
    }
}
