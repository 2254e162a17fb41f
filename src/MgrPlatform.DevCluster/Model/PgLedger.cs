using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Every change of a PG goes through here, which keeps the OSDs' usage and the indexes of PGs correct.</summary>
internal sealed class PgLedger(OsdMap map)
{
    /// <summary>With Ceph's default options.</summary>
    public const int DefaultPgLimit = 750;

    private readonly Dictionary<int, ModelOsd> _osds = [];

    public OsdMap Map { get; set; } = map;

    /// <inheritdoc cref="ClusterModel.SetPgLimit"/>
    public int PgLimit { get; set; } = DefaultPgLimit;

    public IReadOnlyDictionary<int, ModelOsd> Osds => _osds;

    /// <summary>The PGs that need recovery or backfill, oldest first. It may also hold some that no longer do.</summary>
    public List<ModelPg> Queue { get; } = [];

    public HashSet<ModelPg> Remapped { get; } = [];

    /// <summary>The PGs that an OSD refuses to create, because it is at the PG limit.</summary>
    public SortedDictionary<PgId, ModelPg> Withheld { get; } = [];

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

        if (!pg.IsQueued && pg.IsPeered && (pg.NeedsRecovery() || pg.FindTargets().Count > 0))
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
        Withheld.Remove(pg.Id);
        pg.Stat = pg.Stat with { State = PgState.Unknown }; // The queue then drops it.
    }

    /// <summary>Applies a change to a PG's data or copies, and lets it peer.</summary>
    public void Update(ModelPg pg, UTime now, Action? change = null, PgState progress = PgState.BackfillWait)
    {
        Remove(pg);
        change?.Invoke();
        pg.CompactMissing();
        CreateCopies(pg);
        Peering.Run(pg, Map, progress, now);
        if (pg.Stat.State.HasFlag(PgState.Clean))
        {
            ReleaseCopies(pg);
            RunScrub(pg, now);
        }

        Add(pg);
    }

    /// <summary>Lets the withheld PGs peer for which an OSD has room now.</summary>
    /// <returns>Whether there were any.</returns>
    public bool ResumeWithheld(UTime now)
    {
        var hasResumed = false;
        foreach (var pg in Withheld.Values.ToList())
        {
            if (pg.FindTargets().Exists(position => pg.IsAbsentAt(position) && Osd(pg.Up[position]).PgCount < PgLimit))
            {
                Update(pg, now);
                hasResumed = true;
            }
        }

        return hasResumed;
    }

    /// <summary>Lets each OSD that is up delete this many bytes of its strays.</summary>
    /// <returns>Whether any OSD did.</returns>
    public bool DeleteStrays(double bytes)
    {
        var hasDeleted = false;
        foreach (var (id, osd) in _osds.Where(pair => bytes > 0 && pair.Value.Strays.Count > 0 && Map.IsUp(pair.Key)))
        {
            osd.DeleteStrays(bytes);
            Changed.Add(id);
            hasDeleted = true;
        }

        return hasDeleted;
    }

    private static void RunScrub(ModelPg pg, UTime now)
    {
        if (pg.Scrub != ScrubKind.None)
        {
            pg.Stat = PgStamps.AfterScrub(pg.Stat, pg.Scrub, now);
            pg.Scrub = ScrubKind.None;
        }
    }

    /// <summary>An OSD creates a PG as soon as it is in the up set, long before the backfill starts.</summary>
    private void CreateCopies(ModelPg pg)
    {
        Withheld.Remove(pg.Id);
        for (var position = 0; position < pg.Up.Length; position++)
        {
            if (pg.IsAbsentAt(position) && !TryCreateCopy(pg, position))
            {
                Withheld[pg.Id] = pg;
            }
        }
    }

    private bool TryCreateCopy(ModelPg pg, int position)
    {
        var osd = pg.Up[position];
        var shard = pg.Pool.ShardAt(position);
        if (Osd(osd).TakeStrays(stray => stray.Pg == pg.Id && stray.Shard == shard) is { } left)
        {
            // The deletion is cancelled. Backfill must compare what is left, and copy the rest.
            pg.SetShare(osd, position, Math.Min(PgCopy.AlmostComplete, (double)left.Used / Math.Max(1, pg.Footprint.Used)));
            return true;
        }

        // The PG's own copies are not counted during an update. One may be another shard on the same OSD.
        if (Osd(osd).PgCount + pg.Copies.Count(copy => copy.Osd == osd) >= PgLimit)
        {
            return false;
        }

        pg.SetShare(osd, position, 0);
        return true;
    }

    /// <summary>Hands the copies that a clean PG no longer needs to their OSDs for deletion.</summary>
    private void ReleaseCopies(ModelPg pg)
    {
        foreach (var copy in pg.Copies.FindAll(copy => Map.IsUp(copy.Osd) && !pg.IsIn(pg.Stat.Acting, copy)))
        {
            pg.Copies.Remove(copy);
            Osd(copy.Osd).AddStray(new StrayCopy(pg.Id, copy.Shard, pg.Footprint.Times(pg.StoredShare(copy))));
        }

        pg.CompactMissing();
    }

    private void Count(ModelPg pg, int sign)
    {
        Changed.Add(pg.Stat.ActingPrimary);
        foreach (var copy in pg.Copies)
        {
            Osd(copy.Osd).Count(pg.Pool.Id, pg.Footprint.Times(pg.StoredShare(copy)), sign);
            Changed.Add(copy.Osd);
        }
    }
}
