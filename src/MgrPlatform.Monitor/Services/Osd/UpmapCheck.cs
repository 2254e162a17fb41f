using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Judges the upmaps of a map: the groups that lie elsewhere than CRUSH says. Nothing else looks whether their copies are still apart when
/// a disk moves to another host or a pool gets another rule. Pure.
/// </summary>
internal sealed class UpmapCheck(OsdMap map)
{
    private readonly PgMapper _mapper = new(map);
    private readonly CrushMapper _crush = new(map.Client.Crush ?? new CrushMap());
    private readonly SortedDictionary<int, CrushReach> _reaches = [];

    /// <summary>Why a group's upmaps cannot stay, as the end of a sentence; null when they can.</summary>
    public string? FindFault(PgId pg)
    {
        if (!map.Client.Pools.TryGetValue(pg.Pool, out var pool) || pg.Seed >= pool.PgCount)
        {
            return "the PG does not exist";
        }

        if (IsMerging(pool, pg.Seed))
        {
            return "the PG is about to be merged";
        }

        var rule = _crush.FindRule(pool.CrushRule, pool.Type, pool.Size);
        if (rule < 0)
        {
            return "the pool has no CRUSH rule";
        }

        if (!_reaches.TryGetValue(rule, out var reach))
        {
            _reaches[rule] = reach = new CrushReach(map.Client.Crush!, map.Client.Crush!.Rules[rule]!);
        }

        var (raw, upmapped) = _mapper.MapRaw(pg);
        var osds = upmapped.Where(static osd => osd != CrushMapper.NoDevice).ToList();
        if (reach.FindFault(osds, pool.Size) is { } fault)
        {
            return fault;
        }

        if (osds.FindIndex(osd => map.WeightOf(osd) == 0) is >= 0 and var at)
        {
            return $"osd.{osds[at]} is out";
        }

        if (map.Client.PgUpmap.TryGetValue(pg, out var whole) && (whole.Length != pool.Size || whole.SequenceEqual(raw)))
        {
            return whole.Length != pool.Size ? $"the pool requires {pool.Size} OSDs" : "the PG is already mapped to them";
        }

        return FindUseful(pg) is { Length: 0 } ? "the mapping has no effect" : null;
    }

    /// <summary>A group's pairs without those that do nothing any more; null when all of them count.</summary>
    public (int From, int To)[]? FindUseful(PgId pg)
    {
        if (!map.Client.PgUpmapItems.TryGetValue(pg, out var items))
        {
            return null;
        }

        var (raw, _) = _mapper.MapRaw(pg);
        var useful = items.Where(item => raw.Contains(item.From) && map.WeightOf(item.To) > 0).ToArray();
        return useful.Length < items.Length ? useful : null;
    }

    // The group that goes, and the one that it becomes part of: both must lie on the same OSDs.
    private static bool IsMerging(PgPool pool, uint seed)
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
}
