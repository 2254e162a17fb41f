using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Model;

/// <summary>An OSD's usage: what it reported in the source cluster, changed by the copies that have come and gone since.</summary>
internal sealed class ModelOsd
{
    private const int KibShift = 10;

    private readonly SortedDictionary<long, PoolUsage> _pools = [];
    private readonly List<StrayCopy> _strays = [];
    private OsdStat _initial = OsdStat.Zero;
    private Footprint _includedInInitial;
    private OsdStat? _current;
    private int _copies;

    /// <summary>The PGs whose acting primary it is.</summary>
    public HashSet<ModelPg> Primaries { get; } = [];

    /// <summary>False for an OSD that is out in the snapshot or was added later, until it is up.</summary>
    public bool HasCapacity => _initial.Statfs.Total > 0;

    /// <summary>Whether its object store reports usage by pool. BlueStore does; MemStore and FileStore do not.</summary>
    public bool ReportsPools { get; private set; }

    /// <summary>BlueStore counts a dedicated DB device as used in full, and keeps omap data there.</summary>
    public ulong DbSize { get; set; }

    /// <summary>The PGs and shards that it has created and not yet deleted.</summary>
    public int PgCount => _copies;

    /// <summary>In the order of their deletion.</summary>
    public IReadOnlyList<StrayCopy> Strays => _strays;

    public OsdStat Stat => _current ??= Describe();

    public IEnumerable<KeyValuePair<long, StoreStatfs>> Pools =>
        _pools.Where(_ => ReportsPools).Select(static pool => KeyValuePair.Create(pool.Key, pool.Value.Now.WriteTo(pool.Value.Reported)));

    /// <summary>Counts a copy of a PG, or with -1 removes it.</summary>
    public void Count(long pool, Footprint footprint, int sign)
    {
        var usage = UsageOf(pool);
        usage.Estimate = sign > 0 ? usage.Estimate + footprint : usage.Estimate - footprint;
        _copies += sign;
        _current = null;
    }

    /// <summary>The space of the copies that have been counted for a pool.</summary>
    public Footprint EstimateOf(long pool) => _pools.GetValueOrDefault(pool)?.Estimate ?? default;

    public void AddStray(StrayCopy stray)
    {
        _strays.Add(stray);
        Count(stray.Pg.Pool, stray.Left, 1);
    }

    /// <summary>Stops counting some strays, and returns the space that they had.</summary>
    /// <returns>Null if there were none.</returns>
    public Footprint? TakeStrays(Predicate<StrayCopy> isWanted)
    {
        Footprint? total = null;
        foreach (var stray in _strays.FindAll(isWanted))
        {
            Count(stray.Pg.Pool, stray.Left, -1);
            total = (total ?? default) + stray.Left;
        }

        _strays.RemoveAll(isWanted);
        return total;
    }

    /// <summary>Deletes one stray after the other.</summary>
    public void DeleteStrays(double bytes)
    {
        while (_strays is [var stray, ..] && bytes > 0)
        {
            Count(stray.Pg.Pool, stray.Left, -1);
            if (bytes < stray.Left.Used)
            {
                _strays[0] = stray with { Left = stray.Left.Times(1 - (bytes / stray.Left.Used)) };
                Count(stray.Pg.Pool, _strays[0].Left, 1);
                return;
            }

            _strays.RemoveAt(0);
            bytes -= stray.Left.Used;
        }
    }

    /// <summary>Ties the copies that have been counted to what the OSD reported for them.</summary>
    public void Calibrate(OsdStat? reported, IEnumerable<KeyValuePair<long, StoreStatfs>> pools)
    {
        foreach (var usage in _pools.Values)
        {
            usage.InitialEstimate = usage.Estimate;
            usage.Reported = usage.Estimate.WriteTo(StoreStatfs.Zero);
        }

        foreach (var (pool, statfs) in pools)
        {
            UsageOf(pool).Reported = statfs;
            ReportsPools = true;
        }

        if (reported is { Statfs.Total: > 0 })
        {
            _initial = reported;
            _includedInInitial = Total();
            ReportsPools |= reported.PerPoolOsdCount > 0;
        }

        _current = null;
    }

    /// <param name="bytes">Including the DB device.</param>
    /// <param name="like">Another OSD of the cluster, whose kind of object store this one is assumed to have.</param>
    public void AssumeCapacity(ulong bytes, OsdStat? like)
    {
        _initial = new OsdStat
        {
            Statfs = StoreStatfs.Zero with { Total = bytes, Available = bytes - Math.Min(bytes, DbSize) },
            OsdCount = 1,
            PerPoolOsdCount = like?.PerPoolOsdCount ?? 1,
            PerPoolOmapOsdCount = like?.PerPoolOmapOsdCount ?? 1,
        };
        ReportsPools |= _initial.PerPoolOsdCount > 0;
        _current = null;
    }

    /// <summary>Frees reported usage that belongs to no known copy, such as that of PGs which moved while the OSD was down.</summary>
    /// <param name="pool">Null for all pools.</param>
    public void DropUnknownData(long? pool = null)
    {
        foreach (var (_, usage) in _pools.Where(pair => pool is null || pair.Key == pool))
        {
            var reported = Footprint.Of(usage.Reported);
            usage.InitialEstimate = usage.InitialEstimate.Combine(reported, static (known, all) => known == 0 ? all : known);
        }

        _current = null;
    }

    public void Erase()
    {
        TakeStrays(static _ => true);
        foreach (var usage in _pools.Values)
        {
            usage.InitialEstimate = default;
            usage.Reported = StoreStatfs.Zero;
        }

        _initial = OsdStat.Zero;
        _includedInInitial = default;
        _current = null;
    }

    /// <summary>The bytes that can be added before the OSD reaches a ratio of the OSD map; a ratio of 0 means all space.</summary>
    public double RoomBelow(float ratio) => (Stat.Statfs.Total * (ratio > 0 ? (double)ratio : 1)) - Stat.Statfs.UsedRaw;

    public OsdState Fullness(OsdMap map) =>
        !HasCapacity ? OsdState.None
        : RoomBelow(map.Daemons.FullRatio) <= 0 ? OsdState.Full
        : RoomBelow(map.Daemons.BackfillFullRatio) <= 0 ? OsdState.BackfillFull
        : RoomBelow(map.Daemons.NearFullRatio) <= 0 ? OsdState.NearFull
        : OsdState.None;

    private PoolUsage UsageOf(long pool)
    {
        if (!_pools.TryGetValue(pool, out var usage))
        {
            _pools[pool] = usage = new PoolUsage();
        }

        return usage;
    }

    private Footprint Total() => _pools.Values.Aggregate(default(Footprint), static (sum, usage) => sum + usage.Now);

    private OsdStat Describe()
    {
        var change = Total() - _includedInInitial;
        var statfs = _initial.Statfs;
        if (ReportsPools || statfs.Allocated > 0)
        {
            statfs = (Footprint.Of(statfs) + change).WriteTo(statfs);
        }

        var growth = DbSize > 0 ? change.Allocated : change.Used;
        var available = Int128.Clamp((Int128)statfs.Available - growth, 0, statfs.Total);
        statfs = statfs with { Available = (ulong)available };
        return _initial with
        {
            Statfs = statfs,
            PgCount = (uint)_copies,
            Kb = (long)(statfs.Total >> KibShift),
            KbUsed = (long)(statfs.UsedRaw >> KibShift),
            KbAvailable = (long)(statfs.Available >> KibShift),
            KbUsedData = statfs.Allocated >> KibShift,
            KbUsedOmap = statfs.OmapAllocated >> KibShift,
            KbUsedMeta = statfs.InternalMetadata >> KibShift,
        };
    }

    private sealed class PoolUsage
    {
        public StoreStatfs Reported { get; set; } = StoreStatfs.Zero;

        /// <summary>The sum of the copies' footprints when the usage was reported.</summary>
        public Footprint InitialEstimate { get; set; }

        public Footprint Estimate { get; set; }

        public Footprint Now => Footprint.Of(Reported).Follow(InitialEstimate, Estimate);
    }
}
