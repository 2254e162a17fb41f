using System.Collections.Immutable;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// The PG mapping of one OSD map, the same as in Ceph's daemons: CRUSH, then upmaps, primary affinity and temporary mappings. Thread-safe.
/// </summary>
/// <remarks>
/// PGs are mapped on demand. Call <see cref="Compute"/> before reading most of a pool; it is faster and gives the same results.
/// </remarks>
public sealed class PgMapper
{
    private static readonly CrushMap NoCrush = new();

    private readonly CrushMapper _crush;
    private readonly Lock _computing = new();
    private volatile ImmutableDictionary<long, KnownTable> _tables = [];
    private long _computedPgs;

    /// <param name="previous">
    /// The mapper of another epoch or of a draft map. <see cref="Compute"/> then runs CRUSH only for the PGs whose mapping can
    /// differ.
    /// </param>
    /// <inheritdoc cref="CrushMapper(CrushMap)"/>
    public PgMapper(OsdMap map, PgMapper? previous = null)
    {
        OsdMap = map;
        _crush = new CrushMapper(map.Client.Crush ?? NoCrush);
        if (previous is not null)
        {
            _tables = previous._tables
                .Where(pool => map.Client.Pools.ContainsKey(pool.Key))
                .ToImmutableDictionary(static pool => pool.Key, static pool => pool.Value with { IsCurrent = false });
        }
    }

    public OsdMap OsdMap { get; }

    /// <summary>The number of PGs for which <see cref="Compute"/> had to run CRUSH.</summary>
    public long ComputedPgs => Interlocked.Read(ref _computedPgs);

    /// <summary>Runs CRUSH for a whole pool, on all cores, and keeps the results. Other threads can go on reading meanwhile.</summary>
    /// <exception cref="KeyNotFoundException">The map has no such pool.</exception>
    public void Compute(long poolId)
    {
        var pool = OsdMap.Client.Pools[poolId];
        lock (_computing)
        {
            var known = _tables.GetValueOrDefault(poolId);
            if (known is { IsCurrent: true })
            {
                return;
            }

            // A PG whose seed is pgp_num or higher shares the placement of a lower one, so it needs no row.
            var rows = checked((int)Math.Min(pool.PgCount, Math.Max(pool.PgpCount, 1)));
            var table = PoolCrushTable.Compute(InputOf(poolId, pool), rows, known?.Table);
            _tables = _tables.SetItem(poolId, new KnownTable(table, IsCurrent: true));
            Interlocked.Add(ref _computedPgs, table.ComputedRows);
        }
    }

    /// <summary><see cref="Compute"/> for every pool.</summary>
    public void ComputeAll()
    {
        foreach (var pool in OsdMap.Client.Pools.Keys)
        {
            Compute(pool);
        }
    }

    /// <summary>Returns a cursor over one pool's mappings, which allocates nothing per PG.</summary>
    /// <exception cref="KeyNotFoundException">The map has no such pool.</exception>
    public PgCursor OpenPool(long poolId)
    {
        var pool = OsdMap.Client.Pools[poolId];
        var table = _tables.TryGetValue(poolId, out var known) && known.IsCurrent ? known.Table : null;
        return new PgCursor(OsdMap, pool, InputOf(poolId, pool), table);
    }

    /// <summary>
    /// Returns a cursor that maps with the given reweights, which the caller may change between reads. Reading one PG several
    /// times in a row is cheap, because reweights do not affect the draws in the buckets.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The map has no such pool.</exception>
    public PgCursor OpenPool(long poolId, IReadOnlyList<uint> reweights)
    {
        var pool = OsdMap.Client.Pools[poolId];
        var map = OsdMap with { Client = OsdMap.Client with { OsdWeights = reweights } };
        var input = InputOf(poolId, pool) with { Weights = reweights };
        return new PgCursor(map, pool, input, table: null, input.CreateRunner(remembersDraws: true));
    }

    /// <summary>Whether both maps have a pool, and CRUSH maps it in the same way when the reweights are equal.</summary>
    public bool PlacesLike(PgMapper other, long poolId) =>
        OsdMap.Client.Pools.TryGetValue(poolId, out var pool)
        && other.OsdMap.Client.Pools.TryGetValue(poolId, out var otherPool)
        && pool.PgCount == otherPool.PgCount
        && pool.PgpCount == otherPool.PgpCount
        && InputOf(poolId, pool).EqualsExceptForWeights(other.InputOf(poolId, otherPool));

    /// <summary>The mapping of a PG; <see cref="PgPlacement.None"/> if the map has no such PG.</summary>
    public PgPlacement Map(PgId pg) => Find(pg)?.ToPlacement() ?? PgPlacement.None;

    /// <summary>
    /// Returns a PG's OSDs, whether they are up or not, before and after upmaps. Both lists are empty if the map has no such PG.
    /// </summary>
    public (IReadOnlyList<int> Crush, IReadOnlyList<int> Upmapped) MapRaw(PgId pg) =>
        Find(pg) is { } found ? (found.Crush.ToArray(), found.Upmapped.ToArray()) : ([], []);

    /// <summary>Returns the PG of an object, given the hash of its name.</summary>
    public static PgId PgOf(long poolId, PgPool pool, uint nameHash) => new(poolId, StableModulo(nameHash, pool.PgCount));

    /// <summary>
    /// Ceph's <c>ceph_stable_mod</c>: maps a number to one of <paramref name="count"/> PGs. When the count grows, each new PG
    /// takes objects from only one existing PG.
    /// </summary>
    public static uint StableModulo(uint number, uint count)
    {
        if (count == 0)
        {
            return 0;
        }

        var mask = (uint)((1UL << (32 - System.Numerics.BitOperations.LeadingZeroCount(count - 1))) - 1);
        return (number & mask) < count ? number & mask : number & (mask >> 1);
    }

    private PoolCrushInput InputOf(long id, PgPool pool) => new(
        _crush.Compiled,
        OsdMap.Client.OsdWeights,
        id,
        _crush.FindRule(pool.CrushRule, pool.Type, pool.Size),
        pool.Size,
        (pool.Flags & PoolFlags.HashPsPool) != 0);

    private PgCursor? Find(PgId pg)
    {
        if (!OsdMap.Client.Pools.TryGetValue(pg.Pool, out var pool) || pg.Seed >= pool.PgCount)
        {
            return null;
        }

        var cursor = OpenPool(pg.Pool);
        cursor.MoveTo(pg.Seed);
        return cursor;
    }

    /// <summary>The newest CRUSH results that are known for a pool.</summary>
    /// <param name="IsCurrent">
    /// Whether the results belong to this mapper's map. Older results are only reused to compute the current ones.
    /// </param>
    private sealed record KnownTable(PoolCrushTable Table, bool IsCurrent);
}
