using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement;

/// <summary>What the OSDs have reported about one pool. Immutable.</summary>
public interface IPoolStatistics
{
    int PgCount { get; }

    /// <summary>What the OSDs' stores use for the pool, by OSD ID.</summary>
    IReadOnlyDictionary<int, StoreStatfs> Statfs { get; }

    PgInfo Info(int seed);

    PgCounters Counters(int seed);
}
