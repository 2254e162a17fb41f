using System.Numerics;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>
/// Where the data of a simulated cluster is, and how it moves when the OSD map changes. Statistics stay exactly as they were loaded
/// until something affects them. Pure and single-threaded.
/// </summary>
internal sealed class ClusterModel
{
    /// <summary>States that clear without intervention in a real cluster. A module that waits for that must not wait forever.</summary>
    private const PgState Transient = PgState.Scrubbing | PgState.DeepScrub | PgState.Repair | PgState.SnapTrim | PgState.SnapTrimWait
        | PgState.Recovering | PgState.RecoveryWait | PgState.Peering | PgState.Activating | PgState.Creating | PgState.Premerge
        | PgState.Laggy | PgState.Wait;

    private const double BytesPerCrushWeight = (1L << 40) / 65536.0;
    private const ulong SlowestDefaultSpeed = 1 << 20;
    private const int DefaultSecondsPerOsd = 300;

    /// <summary>By default, Ceph deletes six objects per second from a hard disk, which is slower than it backfills them.</summary>
    private const double DefaultDeletionRatio = 0.5;

    private readonly SortedDictionary<long, ModelPool> _pools = [];
    private readonly PgLedger _ledger;
    private readonly Func<int, OsdDevices> _devices;
    private readonly List<ModelPg> _transient;
    private PgMapper _mapper;

    public ClusterModel(ModelState state, Func<int, OsdDevices> devices, UTime now)
    {
        _devices = devices;
        _ledger = new PgLedger(state.Map);
        _mapper = new PgMapper(state.Map);
        _mapper.ComputeAll();
        var beforeFailures = PgEstimates.MapBeforeFailures(state.Map);
        List<ModelPg> outdated = [];
        foreach (var id in Map.Client.Pools.Keys)
        {
            _pools[id] = PoolLoader.Load(id, state, _mapper, beforeFailures, outdated, now);
        }

        var strays = new StrayLoader(state, Pgs);
        foreach (var pool in _pools.Values)
        {
            PoolLoader.EstimateFootprints(pool, strays.NeededUsage(pool.Id));
            pool.Pgs.ForEach(_ledger.Add);
        }

        var usage = state.Statistics.PoolStatfs.ToLookup(
            static pair => pair.Key.Osd, static pair => KeyValuePair.Create(pair.Key.Pool, pair.Value));
        foreach (var id in OsdIds(Map))
        {
            var osd = _ledger.Osd(id);
            osd.DbSize = devices(id).Db;
            strays.Find(id, osd, usage[id]).ToList().ForEach(osd.AddStray);
            osd.Calibrate(state.Statistics.Osds.GetValueOrDefault(id), usage[id]);
        }

        AssumeCapacities();
        outdated.ForEach(pg => _ledger.Update(pg, now));
        _transient = [.. Pgs.Where(static pg => (pg.Stat.State & Transient) != 0)];
        BackfillSpeed = state.BackfillSpeed ?? DefaultSpeed();
        DeletionSpeed = state.DeletionSpeed;
    }

    /// <summary>The bytes per second that each OSD can send and receive. 0 stops the model's time, and infinity is allowed.</summary>
    public double BackfillSpeed { get; set; }

    /// <summary>The bytes per second at which each OSD deletes its strays; null for half the backfill speed.</summary>
    public double? DeletionSpeed { get; set; }

    public OsdMap Map => _ledger.Map;

    public IEnumerable<ModelPg> Pgs => _pools.Values.SelectMany(static pool => pool.Pgs);

    /// <summary>Remaps the PGs for another epoch. No data moves until <see cref="Advance"/>.</summary>
    public void Follow(OsdMap map, UTime now)
    {
        var before = Map;
        _ledger.Map = map;
        _mapper = new PgMapper(map, _mapper);
        _mapper.ComputeAll();
        var erased = OsdIds(before).Where(osd => IsErased(osd, before, map)).ToHashSet();
        var affected = OsdIds(before).Where(osd => before.IsUp(osd) != map.IsUp(osd)).Concat(erased).ToHashSet();
        foreach (var id in _pools.Keys.Where(id => !map.Client.Pools.ContainsKey(id)).ToList())
        {
            DeletePool(id);
        }

        foreach (var id in map.Client.Pools.Keys)
        {
            FollowPool(id, affected, erased, now);
        }

        foreach (var osd in erased)
        {
            _ledger.Erase(osd);
        }

        foreach (var osd in affected.Where(map.IsUp))
        {
            _ledger.Osd(osd).DropUnknownData();
        }

        // A manager discards the usage of an OSD that is out.
        _ledger.Changed.UnionWith(OsdIds(map).Where(osd => map.IsIn(osd) && !before.IsIn(osd)));
        AssumeCapacities();
        _ledger.ResumeWithheld(now);
    }

    /// <summary>An OSD that has this many PGs, including its strays, creates no more.</summary>
    public void SetPgLimit(int limit, UTime now)
    {
        if (limit != _ledger.PgLimit)
        {
            _ledger.PgLimit = limit;
            _ledger.ResumeWithheld(now);
        }
    }

    public void Advance(TimeSpan elapsed, UTime now)
    {
        if (elapsed > TimeSpan.Zero)
        {
            var deletionSpeed = DeletionSpeed ?? (BackfillSpeed * DefaultDeletionRatio);
            Work(BackfillSpeed * elapsed.TotalSeconds, deletionSpeed * elapsed.TotalSeconds, now);
        }
    }

    /// <summary>Completes all recovery and backfill that can proceed. Also deletes strays, unless deletion has its own speed.</summary>
    public void FinishBackfill(UTime now) =>
        Work(double.PositiveInfinity, DeletionSpeed is null or double.PositiveInfinity ? double.PositiveInfinity : 0, now);

    /// <summary>The scrub runs as soon as the PG is clean, and takes no time.</summary>
    public void RequestScrub(PgId id, ScrubKind kind, UTime now)
    {
        if (FindPg(id) is not { } pg || kind <= pg.Scrub)
        {
            return;
        }

        pg.Scrub = kind;
        if (pg.Stat.State.HasFlag(PgState.Clean))
        {
            _ledger.Update(pg, now);
        }
    }

    /// <inheritdoc cref="PoolChanges.Fill"/>
    public FillResult Fill(long pool, long bytes, UTime now) =>
        bytes > 0 && _pools.TryGetValue(pool, out var found) ? new PoolChanges(_ledger, found, now).Fill(bytes) : default;

    /// <summary>The OSDs whose report has changed since the last call.</summary>
    public int[] TakeChangedOsds()
    {
        int[] changed = [.. _ledger.Changed];
        _ledger.Changed.Clear();
        return changed;
    }

    /// <param name="withPgs">False for the OSD's own usage only.</param>
    public MPGStats Report(int id, bool withPgs)
    {
        var osd = _ledger.Osd(id);
        var report = new MPGStats { Fsid = Map.Client.Fsid, Epoch = Map.Epoch, OsdStat = osd.Stat };
        return !withPgs ? report : report with
        {
            PgStats = osd.Primaries.ToDictionary(static pg => pg.Id, static pg => pg.Stat),
            Pools = osd.Pools.Where(pool => _pools.ContainsKey(pool.Key)).ToDictionary(),
        };
    }

    public OsdState FullnessOf(int osd) => _ledger.Osd(osd).Fullness(Map);

    /// <summary>The PGs of new pools that this OSD must report to the monitors as created.</summary>
    public IEnumerable<PgId> FindCreated(int osd) => _pools.Values.Any(IsCreating)
        ? _ledger.Osd(osd).Primaries.Where(pg => IsCreating(pg.Pool) && !_ledger.Withheld.ContainsKey(pg.Id)).Select(static pg => pg.Id)
        : [];

    /// <summary>
    /// What the primaries report about the pending merges: ready when both PGs are clean, and not ready when one of them lacks an OSD.
    /// While they backfill, they stay inactive and report nothing.
    /// </summary>
    public IEnumerable<(PgId Source, bool IsReady)> FindMergeReports()
    {
        foreach (var pool in _pools.Values)
        {
            if (pool.PendingMerge is not var (source, target))
            {
                continue;
            }

            if ((source.Stat.State & target.Stat.State).HasFlag(PgState.Clean))
            {
                yield return (source.Id, source.Stat.Acting.SequenceEqual(target.Stat.Acting));
            }
            else if ((source.Stat.State | target.Stat.State).HasFlag(PgState.Undersized))
            {
                yield return (source.Id, false);
            }
        }
    }

    /// <summary>The changes that would make the map's <c>pg_temp</c> match the acting sets. An empty list removes an entry.</summary>
    public SortedDictionary<PgId, int[]> FindPgTempChanges()
    {
        SortedDictionary<PgId, int[]> changes = [];
        foreach (var pg in _ledger.Remapped.Where(pg => Map.IsUp(pg.Stat.ActingPrimary)))
        {
            int[] acting = [.. pg.Stat.Acting];
            if (!Map.Client.PgTemp.TryGetValue(pg.Id, out var assigned) || !assigned.SequenceEqual(pg.Pool.Settings.ToPgTemp(acting)))
            {
                changes[pg.Id] = acting;
            }
        }

        foreach (var id in Map.Client.PgTemp.Keys)
        {
            if (FindPg(id) is { IsRemapped: false })
            {
                changes[id] = [];
            }
        }

        return changes;
    }

    /// <summary>The requests to the monitors, each with its sender: the OSD that the map makes the PG's primary.</summary>
    public IEnumerable<(int Primary, Message Request)> FindMapRequests()
    {
        var epoch = Map.Epoch;
        PgMapper? mapper = null;
        int PrimaryOf(PgId pg) => (mapper ??= new PgMapper(Map)).Map(pg).ActingPrimary;

        foreach (var changes in FindPgTempChanges().GroupBy(change => PrimaryOf(change.Key)))
        {
            yield return (changes.Key, new MOSDPGTemp(epoch, epoch, changes.ToDictionary(), Forced: false));
        }

        foreach (var (source, isReady) in FindMergeReports())
        {
            yield return (PrimaryOf(source), new MOSDPGReadyToMerge(epoch, source, default, default, epoch, epoch, isReady));
        }
    }

    /// <summary>The last statistics of the OSDs that are down, and of the PGs that have no primary to report them.</summary>
    public PgMapImage DescribeDown() => Describe(osd => !Map.IsUp(osd));

    public ModelState Save() => new(Map, Describe(static _ => true))
    {
        Copies = Pgs.ToDictionary(static pg => pg.Id, static pg => pg.Copies.ToArray()),
        Missing = Pgs.Where(static pg => pg.Missing.Count > 0).ToDictionary(static pg => pg.Id, static pg => pg.Missing.ToArray()),
        Strays = OsdIds(Map).ToDictionary(static osd => osd, osd => _ledger.Osd(osd).Strays.ToArray()),
        BackfillSpeed = BackfillSpeed,
        DeletionSpeed = DeletionSpeed,
    };

    private static IEnumerable<int> OsdIds(OsdMap map) => Enumerable.Range(0, map.Client.MaxOsd).Where(map.Exists);

    private static bool IsCreating(ModelPool pool) => pool.Settings.Flags.HasFlag(PoolFlags.Creating);

    private static bool IsErased(int osd, OsdMap before, OsdMap after) => !after.Exists(osd)
        || before.Daemons.Uuids[osd] != after.Daemons.Uuids[osd]
        || (after.StateOf(osd) & ~before.StateOf(osd)).HasFlag(OsdState.Destroyed);

    private ModelPg? FindPg(PgId id) =>
        _pools.TryGetValue(id.Pool, out var pool) && id.Seed < pool.Pgs.Count ? pool.Pgs[(int)id.Seed] : null;

    /// <summary>Both amounts are for each OSD.</summary>
    private void Work(double backfillBytes, double deletionBytes, UTime now)
    {
        if (backfillBytes > 0)
        {
            EndTransientStates(now);
        }

        // Deletion makes room for more PGs and more backfill, and that leaves more to delete.
        bool hasProgressed;
        do
        {
            hasProgressed = backfillBytes > 0 && new BackfillRound(_ledger, backfillBytes, now).Run();
            hasProgressed |= _ledger.DeleteStrays(deletionBytes);
            hasProgressed |= _ledger.ResumeWithheld(now);
            deletionBytes = double.IsFinite(deletionBytes) ? 0 : deletionBytes;
        }
        while (hasProgressed && double.IsInfinity(backfillBytes));
    }

    private void EndTransientStates(UTime now)
    {
        foreach (var pg in _transient.Where(static pg => (pg.Stat.State & Transient) != 0))
        {
            if (pg.Stat.State.HasFlag(PgState.Scrubbing))
            {
                pg.Scrub = pg.Stat.State.HasFlag(PgState.DeepScrub) ? ScrubKind.Deep : ScrubKind.Shallow;
            }

            _ledger.Update(pg, now);
        }

        _transient.Clear();
    }

    private PgMapImage Describe(Func<int, bool> isWanted)
    {
        Dictionary<int, OsdStat> osds = [];
        Dictionary<(long Pool, int Osd), StoreStatfs> usage = [];
        foreach (var id in OsdIds(Map).Where(isWanted))
        {
            var osd = _ledger.Osd(id);
            if (osd.HasCapacity)
            {
                osds[id] = osd.Stat;
            }

            foreach (var (pool, statfs) in osd.Pools.Where(pool => _pools.ContainsKey(pool.Key)))
            {
                usage[(pool, id)] = statfs;
            }
        }

        var pgs = Pgs.Where(pg => isWanted(pg.Stat.ActingPrimary)).ToDictionary(static pg => pg.Id, static pg => pg.Stat);
        return new PgMapImage { Pgs = pgs, Osds = osds, PoolStatfs = usage };
    }

    private void DeletePool(long id)
    {
        _pools[id].Pgs.ForEach(_ledger.Delete);
        _pools.Remove(id);
        foreach (var osd in _ledger.Osds.Values)
        {
            osd.TakeStrays(stray => stray.Pg.Pool == id);
            osd.DropUnknownData(id);
        }
    }

    /// <param name="affected">OSDs that went up or down, or were erased.</param>
    private void FollowPool(long id, HashSet<int> affected, HashSet<int> erased, UTime now)
    {
        if (!_pools.TryGetValue(id, out var pool))
        {
            _pools[id] = pool = new ModelPool(id, Map);
        }

        var settings = Map.Client.Pools[id];
        var hasNewSize = (settings.Size, settings.MinSize) != (pool.Settings.Size, pool.Settings.MinSize);
        pool.Settings = settings;
        var resized = new PoolChanges(_ledger, pool, now).Resize();
        var cursor = _mapper.OpenPool(id);
        foreach (var pg in pool.Pgs)
        {
            cursor.MoveTo(pg.Id.Seed);
            var hasMoved = cursor.UpPrimary != pg.UpPrimary || !cursor.Up.SequenceEqual(pg.Up);
            var hasNewMerge = pg.IsPeered && pg.Stat.State.HasFlag(PgState.Premerge) != pool.IsMerging(pg);
            if (hasMoved || hasNewSize || hasNewMerge || resized.Contains(pg) || (affected.Count > 0 && HasCopyOn(pg, affected)))
            {
                pg.Up = cursor.Up.ToArray();
                pg.UpPrimary = cursor.UpPrimary;
                Remap(pg, erased, now);
            }
        }
    }

    private static bool HasCopyOn(ModelPg pg, HashSet<int> osds) => pg.Copies.Exists(copy => osds.Contains(copy.Osd));

    private void Remap(ModelPg pg, HashSet<int> erased, UTime now) =>
        _ledger.Update(pg, now, () => pg.Copies.RemoveAll(copy => erased.Contains(copy.Osd)));

    /// <summary>A snapshot has no size for an OSD that is out, and none for an OSD that is added later.</summary>
    private void AssumeCapacities()
    {
        var crush = CrushIndex.Of(Map.Client.Crush);
        foreach (var id in OsdIds(Map).Where(id => Map.IsUp(id) && !_ledger.Osd(id).HasCapacity))
        {
            var weight = crush.WeightOf(id);
            var known = _ledger.Osds.Where(static pair => pair.Value.HasCapacity).ToList();
            var twin = known.Find(pair => weight > 0 && crush.WeightOf(pair.Key) == weight).Value;
            var byWeight = (ulong)((weight > 0 ? weight : 0x10000) * BytesPerCrushWeight);
            var devices = _devices(id);
            var size = twin?.Stat.Statfs.Total ?? (devices.Main + devices.Db) ?? byWeight;
            _ledger.Osd(id).DbSize = devices.Db;
            _ledger.Osd(id).AssumeCapacity(size, known.FirstOrDefault().Value?.Stat);
        }
    }

    /// <summary>Fast enough to watch: an OSD receives the data of an average one in at most five minutes.</summary>
    private double DefaultSpeed()
    {
        var bytes = Pgs.Sum(static pg => (double)pg.Footprint.Used * pg.Pool.Settings.Size) / Math.Max(1, OsdIds(Map).Count());
        return BitOperations.RoundUpToPowerOf2(Math.Clamp((ulong)(bytes / DefaultSecondsPerOsd), SlowestDefaultSpeed, 1UL << 50));
    }
}
