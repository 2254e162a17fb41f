using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>
/// Finds the copies that await deletion. A saved state lists them. In a snapshot, an OSD has them if it reports more PGs than are
/// mapped to it, and their size is what its usage exceeds the mapped copies by.
/// </summary>
internal sealed class StrayLoader
{
    private const int MaxPerOsd = 2000;
    private const uint UnknownSeed = uint.MaxValue;
    private const long UnknownPool = -1;

    private readonly ModelState _state;
    private readonly Dictionary<int, int> _surplus = [];

    public StrayLoader(ModelState state, IEnumerable<ModelPg> pgs)
    {
        _state = state;
        if (state.Copies is not null)
        {
            return;
        }

        var copies = pgs.SelectMany(static pg => pg.Copies).CountBy(static copy => copy.Osd).ToDictionary();
        foreach (var (osd, stat) in state.Statistics.Osds.Where(osd => state.Map.IsUp(osd.Key)))
        {
            _surplus[osd] = (int)Math.Clamp(stat.PgCount - copies.GetValueOrDefault(osd), 0, MaxPerOsd);
        }
    }

    /// <summary>The space of a pool's needed copies by OSD. OSDs for which that is uncertain are left out, unless all are.</summary>
    public Dictionary<int, Footprint> NeededUsage(long pool)
    {
        var all = _state.Statistics.PoolStatfs.Where(pair => pair.Key.Pool == pool).ToDictionary(
            static pair => pair.Key.Osd,
            pair => Saved(pair.Key.Osd).Where(stray => stray.Pg.Pool == pool)
                .Aggregate(Footprint.Of(pair.Value), static (usage, stray) => usage - stray.Left));
        var certain = all.Where(pair => IsCertain(pair.Key)).ToDictionary();
        return certain.Values.Any(static usage => usage.Used > 0) ? certain : all;
    }

    /// <param name="osd">It has counted its needed copies.</param>
    public IEnumerable<StrayCopy> Find(int id, ModelOsd osd, IEnumerable<KeyValuePair<long, StoreStatfs>> reported)
    {
        if (_surplus.GetValueOrDefault(id) is not (> 0 and var count))
        {
            return Saved(id);
        }

        var pools = reported
            .Select(pool => (Id: pool.Key, Excess: (Footprint.Of(pool.Value) - osd.EstimateOf(pool.Key)).Combine(default, Math.Max)))
            .Where(static pool => pool.Excess.Used > 0)
            .OrderByDescending(static pool => pool.Excess.Used)
            .Take(count)
            .DefaultIfEmpty((Id: UnknownPool, Excess: default))
            .ToList();
        return pools.SelectMany((pool, index) =>
        {
            var parts = (count + pools.Count - 1 - index) / pools.Count;
            return Enumerable.Repeat(new StrayCopy(new PgId(pool.Id, UnknownSeed), PgShard.NoShard, pool.Excess.Times(1.0 / parts)), parts);
        });
    }

    private StrayCopy[] Saved(int osd) => _state.Strays.GetValueOrDefault(osd) ?? [];

    // A snapshot has no PG count for an OSD that is out.
    private bool IsCertain(int osd) =>
        _state.Copies is not null || (_surplus.GetValueOrDefault(osd) == 0 && _state.Map.IsIn(osd));
}
