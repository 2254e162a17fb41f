using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots;

/// <summary>An OSD map, and statistics that describe only its pools, PGs and OSDs.</summary>
/// <param name="LaggingPgs">How many PGs last reported other OSDs than the map gives them, or did not report.</param>
public sealed record EpochMatch(OsdMap OsdMap, PgMapImage PgMap, int LaggingPgs)
{
    /// <summary>The manager's statistics follow the OSD map with a delay of some seconds, so the two can disagree.</summary>
    public static EpochMatch Of(OsdMap map, PgMapImage statistics)
    {
        var pools = map.Client.Pools;
        var pgs = statistics.Pgs.Where(pg => pools.TryGetValue(pg.Key.Pool, out var pool) && pg.Key.Seed < pool.PgCount);
        var usage = statistics.PoolStatfs.Where(used => pools.ContainsKey(used.Key.Pool) && map.Exists(used.Key.Osd));
        var matched = statistics with
        {
            Pgs = new OrderedDictionary<PgId, PgStat>(pgs.OrderBy(static pg => (pg.Key.Pool, pg.Key.Seed))),
            Osds = new SortedList<int, OsdStat>(statistics.Osds.Where(osd => map.Exists(osd.Key)).ToDictionary()),
            PoolStatfs = new OrderedDictionary<(long Pool, int Osd), StoreStatfs>(usage),
        };
        return new EpochMatch(map, matched, CountLagging(map, matched));
    }

    private static int CountLagging(OsdMap map, PgMapImage statistics)
    {
        var mapper = new PgMapper(map);
        mapper.ComputeAll();
        var lagging = 0;
        foreach (var (poolId, pool) in map.Client.Pools)
        {
            for (var seed = 0u; seed < pool.PgCount; seed++)
            {
                var id = new PgId(poolId, seed);
                lagging += IsLagging(mapper.Map(id), statistics.Pgs.GetValueOrDefault(id)) ? 1 : 0;
            }
        }

        return lagging;
    }

    /// <summary>A PG without a primary cannot report, so its old statistics are the current ones.</summary>
    private static bool IsLagging(PgPlacement placement, PgStat? reported) =>
        placement.ActingPrimary >= 0
        && (reported is null || !reported.Up.SequenceEqual(placement.Up) || !reported.Acting.SequenceEqual(placement.Acting));
}
