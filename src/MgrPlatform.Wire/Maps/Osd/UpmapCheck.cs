using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Validates the upmaps of a map. No other check ensures that a PG's replicas stay in separate failure domains after a disk moves
/// to another host or a pool changes its rule. Each thread needs its own instance.
/// </summary>
public sealed class UpmapCheck(PgMapper mapper)
{
    private readonly OsdMap _map = mapper.OsdMap;
    private readonly Dictionary<long, OpenPool?> _pools = [];

    public UpmapCheck(OsdMap map)
        : this(new PgMapper(map))
    {
    }

    public UpmapVerdict Judge(PgId pg)
    {
        if (MoveTo(pg) is not { } pool)
        {
            return new UpmapVerdict("the PG does not exist");
        }

        if (FindFault(pg, pool) is { } fault)
        {
            return new UpmapVerdict(fault);
        }

        var useful = FindUseful(pg, pool.Pgs.Crush);
        return useful is [] ? new UpmapVerdict("the mapping has no effect") : new UpmapVerdict(null, useful);
    }

    /// <summary>Whether CRUSH and the upmaps put the PG on this OSD, whether it is up or not.</summary>
    public bool IsMappedTo(PgId pg, int osd) => MoveTo(pg) is { } pool && pool.Pgs.Upmapped.Contains(osd);

    private OpenPool? MoveTo(PgId pg)
    {
        if (!_pools.TryGetValue(pg.Pool, out var pool))
        {
            _pools[pg.Pool] = pool = Open(pg.Pool);
        }

        if (pool is null || pg.Seed >= pool.Pgs.Count)
        {
            return null;
        }

        pool.Pgs.MoveTo(pg.Seed);
        return pool;
    }

    private OpenPool? Open(long id)
    {
        if (!_map.Client.Pools.TryGetValue(id, out var pool))
        {
            return null;
        }

        var crush = _map.Client.Crush ?? new CrushMap();
        var rule = new CrushMapper(crush).FindRule(pool.CrushRule, pool.Type, pool.Size);
        return new OpenPool(pool, mapper.OpenPool(id), rule < 0 ? null : CrushReach.Of(crush, rule));
    }

    private string? FindFault(PgId pg, OpenPool pool)
    {
        var size = pool.Settings.Size;
        if (IsMerging(pool.Settings, pg.Seed))
        {
            return "the PG is about to be merged";
        }

        if (pool.Reach is null)
        {
            return "the pool has no CRUSH rule";
        }

        if (pool.Reach.FindFault(pool.Pgs.Upmapped, size) is { } fault)
        {
            return fault;
        }

        foreach (var osd in pool.Pgs.Upmapped)
        {
            if (osd != CrushMapper.NoDevice && _map.WeightOf(osd) == 0)
            {
                return $"osd.{osd} is out";
            }
        }

        if (_map.Client.PgUpmap.TryGetValue(pg, out var whole) && (whole.Length != size || pool.Pgs.Crush.SequenceEqual(whole)))
        {
            return whole.Length != size ? $"the pool requires {size} OSDs" : "the PG is already mapped to them";
        }

        return null;
    }

    /// <summary>Returns a PG's <c>pg_upmap_items</c> without the pairs that have no effect, or null if there is no such pair.</summary>
    private (int From, int To)[]? FindUseful(PgId pg, ReadOnlySpan<int> chosen)
    {
        if (!_map.Client.PgUpmapItems.TryGetValue(pg, out var items))
        {
            return null;
        }

        List<(int From, int To)>? useful = null;
        foreach (var item in items)
        {
            if (!chosen.Contains(item.From) || _map.WeightOf(item.To) == 0)
            {
                useful ??= [.. items];
                useful.Remove(item);
            }
        }

        return useful?.ToArray();
    }

    /// <summary>Whether a PG is the source or the target of a pending merge. Both must stay on the same OSDs.</summary>
    public static bool IsMerging(PgPool pool, uint seed)
    {
        if (pool.PgCountPending == 0 || pool.PgCountPending >= pool.PgCount)
        {
            return false;
        }

        for (var source = pool.PgCountPending; source < pool.PgCount; source++)
        {
            if (seed == source || seed == (source & ~(1u << System.Numerics.BitOperations.Log2(source))))
            {
                return true;
            }
        }

        return false;
    }

    /// <param name="Reach">Null when the pool has no rule.</param>
    private sealed record OpenPool(PgPool Settings, PgCursor Pgs, CrushReach? Reach);
}
