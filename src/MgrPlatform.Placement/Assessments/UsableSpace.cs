using MgrPlatform.Snapshots;

namespace MgrPlatform.Placement.Assessments;

/// <summary>What the pools that use the same OSDs store if they grow in proportion until one OSD is full; null if it is unknown.</summary>
/// <param name="Balanced">The same if the shards could be divided freely within the outermost level of the largest pool's rule.</param>
internal sealed record UsableSpace(IReadOnlyList<long> Pools, long? Stored, long? Usable, long? Balanced)
{
    private const int Bisections = 40;

    public static IEnumerable<UsableSpace> Of(Outlook outlook, ClusterUsage usage)
    {
        var rules = outlook.Map.Client.Pools.ToDictionary(static pool => pool.Key, pool => new CompiledRule(outlook.Map, pool.Value));
        return rules.Keys
            .GroupBy(
                pool => rules[pool].Takes.SelectMany(static take => take.Reached).Where(outlook.Map.IsIn).ToHashSet(),
                HashSet<int>.CreateSetComparer())
            .Select(same => Of(outlook, usage, [.. same], same.Key, rules[same.MaxBy(pool => outlook.Pools[pool].Bytes)]))
            .OrderByDescending(static space => space.Stored);
    }

    private static UsableSpace Of(Outlook outlook, ClusterUsage usage, List<long> pools, HashSet<int> osds, CompiledRule rule)
    {
        var map = outlook.Map;
        var sizes = pools.ConvertAll(pool => outlook.Pools[pool].Bytes * PgEstimates.DataShardsOf(map, map.Client.Pools[pool]));
        var stored = sizes.Contains(null) ? null : sizes.Sum();
        if (stored is not > 0 || osds.Count == 0 || osds.Any(osd => outlook.LevelOf(osd) is null))
        {
            return new UsableSpace(pools, stored, null, null);
        }

        var fullRatio = FullRatios.Of(map).Full;
        var growth = osds.Where(osd => DataOn(osd) > 0).Select(osd => RoomOn(osd) / DataOn(osd)).DefaultIfEmpty().Min();
        var limit = rule is { Takes.Count: 1, Limits: [var outermost, ..] } ? outermost : null;
        var rooms = osds.GroupBy(osd => limit?.BucketOf[osd]).Select(bucket => bucket.Sum(RoomOn)).ToList();
        var capacity = FindCapacity(rooms, limit is null ? 1 : (double)limit.MaxShards / limit.Count);
        var balancedGrowth = Math.Max(growth, capacity / Math.Max(1, osds.Sum(DataOn)));
        return new UsableSpace(pools, stored, (long?)(stored * growth), (long?)(stored * balancedGrowth));

        double FixedOn(int osd) => usage.Find(osd)!.Fixed ?? 0;

        double RoomOn(int osd) => Math.Max(0, (fullRatio * usage.Find(osd)!.Size!.Value) - FixedOn(osd));

        double DataOn(int osd) => outlook.UsedBy(osd)!.Value - FixedOn(osd);
    }

    /// <summary>The most raw data that fits if no bucket may hold more than a share of it.</summary>
    private static double FindCapacity(List<double> rooms, double maxShare)
    {
        const double Rounding = 1e-9;
        var low = 0.0;
        var high = rooms.Sum();
        for (var round = 0; round < Bisections; round++)
        {
            var data = (low + high) / 2;
            if (rooms.Sum(room => Math.Min(room, data * maxShare)) >= data * (1 - Rounding))
            {
                low = data;
            }
            else
            {
                high = data;
            }
        }

        return low;
    }
}
