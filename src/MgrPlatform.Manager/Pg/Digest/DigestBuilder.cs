using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Digest;

/// <summary>Builds the PG map digest for the monitors.</summary>
public static class DigestBuilder
{
    /// <param name="release">The monitors' release. Release 20 reads one additional map.</param>
    /// <param name="stuckThreshold"><c>mon_pg_stuck_threshold</c>, for that map.</param>
    public static PgMapDigest Build(PgMapSnapshot map, Release release, CheckClock clock, TimeSpan stuckThreshold) => Space(map) with
    {
        StructVersion = release >= ReleaseTraits.UnavailablePgs ? PgMapDigest.TentacleVersion : PgMapDigest.PacificVersion,
        PgCount = map.PgCount,
        ActivePgCount = map.ActivePgCount,
        UnknownPgCount = map.UnknownPgCount,
        OsdCount = map.Osds.Count,
        PoolSum = map.Sum,
        PgsByState = new SortedList<ulong, int>(map.PgsByState.ToDictionary(static pair => (ulong)pair.Key, static pair => pair.Value)),
        PgsByOsd = map.PgsByOsd,
        PgsByPool = new SortedList<long, long>(map.Pools.ToDictionary(static pool => pool.Id, static pool => (long)pool.Pgs.Count)),
        OsdLastSequence = Sequences(map),
        PoolDeltas = new SortedList<long, PoolStatDelta>(
            map.Pools.Where(static pool => pool.Delta is not null).ToDictionary(static pool => pool.Id, static pool => pool.Delta!)),
        PoolDeltaDurations = new SortedList<long, UTime>(
            map.Pools.Where(static pool => pool.Delta is not null).ToDictionary(static pool => pool.Id, static pool => pool.DeltaDuration)),
        PoolSumDelta = map.Delta,
        DeltaDuration = map.DeltaDuration,
        PurgedSnaps = map.PurgedSnaps,
        UnavailablePgs = release >= ReleaseTraits.UnavailablePgs
            ? Unavailable(map, clock, stuckThreshold)
            : new SortedList<ulong, PgId[]>(),
    };

    /// <summary>Only what <see cref="SpaceReport"/> reads.</summary>
    public static PgMapDigest Space(PgMapSnapshot map) => new()
    {
        Pools = new SortedList<int, PoolStat>(map.Pools.ToDictionary(static pool => (int)pool.Id, static pool => pool.Sum)),
        OsdSum = map.OsdSum,
        AvailableByRule = map.AvailableByRule,
        OsdSumByClass = map.OsdSumByClass,
    };

    private static ulong[] Sequences(PgMapSnapshot map)
    {
        var sequences = new ulong[map.Osds.Count == 0 ? 0 : map.Osds.Keys.Max() + 1];
        foreach (var (osd, stat) in map.Osds)
        {
            sequences[osd] = stat.Sequence;
        }

        return sequences;
    }

    /// <summary>The PGs that have been inactive or stale for too long, or have unfound objects. Every pool has an entry.</summary>
    private static SortedList<ulong, PgId[]> Unavailable(PgMapSnapshot map, CheckClock clock, TimeSpan stuckThreshold)
    {
        var unavailable = new SortedList<ulong, PgId[]>();
        foreach (var pool in map.Pools)
        {
            var isAvailable = pool.Sum.Stats[ObjectStat.ObjectsUnfound] == 0
                && pool.ByState.Keys.All(static state => (state & (PgState.Active | PgState.Stale)) == PgState.Active);
            unavailable[(ulong)pool.Id] = isAvailable ? [] : [.. Enumerable.Range(0, pool.Pgs.Count)
                .Where(seed => IsUnavailable(pool.Pgs.Info(seed).State, pool.Pgs.Counters(seed), clock, stuckThreshold.TotalSeconds))
                .Select(seed => new PgId(pool.Id, (uint)seed))];
        }

        return unavailable;
    }

    private static bool IsUnavailable(PgState state, in PgCounters counters, CheckClock clock, double stuckSeconds) =>
        (!state.Has(PgState.Active) && clock.IsOlder(counters.LastActive, stuckSeconds))
        || (state.Has(PgState.Stale) && clock.IsOlder(counters.LastUnstale, stuckSeconds))
        || counters.CountOf(ObjectStat.ObjectsUnfound) != 0;
}
