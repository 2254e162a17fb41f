using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Every change of a PG goes through here, which keeps the OSDs' usage and the indexes of PGs correct.</summary>
internal sealed class PgLedger(OsdMap map)
{
    private readonly Dictionary<int, ModelOsd> _osds = [];

    public OsdMap Map { get; set; } = map;

    public IReadOnlyDictionary<int, ModelOsd> Osds => _osds;

    /// <summary>The PGs that need backfill, oldest first. It may also hold some that no longer do.</summary>
    public List<ModelPg> Queue { get; } = [];

    public HashSet<ModelPg> Remapped { get; } = [];

    /// <summary>The OSDs that have something new to report.</summary>
    public HashSet<int> Changed { get; } = [];

    public ModelOsd Osd(int id)
    {
        if (!_osds.TryGetValue(id, out var osd))
        {
            _osds[id] = osd = new ModelOsd();
        }

        return osd;
    }

    /// <summary>Replaces the disk of an OSD that was destroyed or purged with an empty one of unknown size.</summary>
    public void Erase(int osd) => Osd(osd).Erase();

    public void Add(ModelPg pg)
    {
        Count(pg, 1);
        Osd(pg.Stat.ActingPrimary).Primaries.Add(pg);
        if (pg.IsRemapped)
        {
            Remapped.Add(pg);
        }

        if (!pg.IsQueued && pg.IsPeered && pg.FindTargets().Count > 0)
        {
            pg.IsQueued = true;
            Queue.Add(pg);
        }
    }

    public void Remove(ModelPg pg)
    {
        Count(pg, -1);
        Osd(pg.Stat.ActingPrimary).Primaries.Remove(pg);
        Remapped.Remove(pg);
    }

    /// <summary>Removes a PG of a deleted pool, or one that was merged.</summary>
    public void Delete(ModelPg pg)
    {
        Remove(pg);
        pg.Stat = pg.Stat with { State = PgState.Unknown }; // The queue then drops it.
    }

    /// <summary>Applies a change to a PG's data or copies, and lets it peer.</summary>
    public void Update(ModelPg pg, UTime now, Action? change = null, PgState backfill = PgState.BackfillWait)
    {
        Remove(pg);
        change?.Invoke();
        Peering.Run(pg, Map, backfill, now);
        Add(pg);
    }

    private void Count(ModelPg pg, int sign)
    {
        Changed.Add(pg.Stat.ActingPrimary);
        foreach (var copy in pg.Copies)
        {
            Osd(copy.Osd).Count(pg.Pool.Id, pg.Footprint.Times(copy.Share), sign);
            Changed.Add(copy.Osd);
        }
    }
}
