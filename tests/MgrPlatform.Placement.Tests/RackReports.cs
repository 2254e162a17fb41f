using MgrPlatform.Manager.Pg;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Tests;

/// <summary>Statistics for <see cref="RackMap"/>. Only the pool <c>by_host</c> has data.</summary>
internal static class RackReports
{
    public const long Shard = 1000;
    public const long Size = 1_000_000;
    public const long Db = 50_000;

    /// <param name="firstPg">Replaces the report of the first PG of <c>by_host</c>.</param>
    public static PgMapSnapshot Report(
        OsdMap map, Func<int, int> undeleted, bool isBlueStore = true, long size = Size, PgStat? firstPg = null)
    {
        var mapper = new PgMapper(map);
        var pgs = map.Client.Pools
            .SelectMany(static pool => Enumerable.Range(0, (int)pool.Value.PgCount).Select(seed => new PgId(pool.Key, (uint)seed)))
            .ToDictionary(static pg => pg, pg => new PgStat
            {
                State = PgState.Active | PgState.Clean,
                Up = mapper.Map(pg).Up,
                Acting = mapper.Map(pg).Up,
                Stats = ObjectStatSum.Of((ObjectStat.Bytes, pg.Pool == RackMap.ByHost ? Shard : 0)),
            });
        if (firstPg is not null)
        {
            pgs[new PgId(RackMap.ByHost, 0)] = firstPg;
        }

        var osds = Enumerable.Range(0, map.Client.MaxOsd).ToList();
        return PgMap.Restore(map, new PgMapImage
        {
            Pgs = pgs,
            Osds = osds.ToDictionary(static osd => osd, Stat),
            PoolStatfs = osds.Where(_ => isBlueStore)
                .ToDictionary(static osd => (RackMap.ByHost, osd), osd => StoreStatfs.Zero with { Allocated = DataOn(osd) }),
        });

        long DataOn(int osd) => Shard * (undeleted(osd) + pgs.Count(pg => pg.Key.Pool == RackMap.ByHost && pg.Value.Up.Contains(osd)));

        OsdStat Stat(int osd) => new()
        {
            PgCount = (uint)(undeleted(osd) + pgs.Values.Count(pg => pg.Up.Contains(osd))),
            Statfs = StoreStatfs.Zero with
            {
                Total = (ulong)size,
                Available = (ulong)(size - Db - DataOn(osd)),
                Allocated = isBlueStore ? DataOn(osd) : 0,
            },
        };
    }
}
