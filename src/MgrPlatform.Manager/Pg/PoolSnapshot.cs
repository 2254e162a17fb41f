using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>A pool's placement groups at one moment. Immutable.</summary>
/// <param name="Pgs">Indexed by PG number.</param>
/// <param name="ByState">How many PGs are in each state.</param>
/// <param name="Delta">How the sums changed; absent in the pool's first step.</param>
/// <param name="DeltaDuration">The time that it covers.</param>
/// <param name="Statfs">What the OSDs' stores use for the pool, by OSD ID.</param>
public sealed record PoolSnapshot(
    long Id,
    PgList Pgs,
    PoolStat Sum,
    IReadOnlyDictionary<PgState, int> ByState,
    PoolStatDelta? Delta,
    UTime DeltaDuration,
    IReadOnlyDictionary<int, StoreStatfs> Statfs) : IPoolStatistics
{
    int IPoolStatistics.PgCount => Pgs.Count;

    PgInfo IPoolStatistics.Info(int seed) => Pgs.Info(seed);

    PgCounters IPoolStatistics.Counters(int seed) => Pgs.Counters(seed);
}
