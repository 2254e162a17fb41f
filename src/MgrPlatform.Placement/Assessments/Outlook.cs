using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>The cluster under one OSD map. The data is where it is today, because a script does not wait for backfill.</summary>
internal sealed class Outlook
{
    private readonly Baseline _baseline;
    private readonly int[] _pgs;
    private readonly int[] _peakPgs;

    public Outlook(PgMapper mapper, Baseline baseline)
    {
        mapper.ComputeAll();
        _baseline = baseline;
        Mapper = mapper;
        Projection = new UsageProjection(baseline.Usage, mapper);
        _pgs = new int[Map.Client.OsdStates.Count];
        _peakPgs = [.. Enumerable.Range(0, _pgs.Length).Select(osd => baseline.Usage.Find(osd)?.UndeletedPgs ?? 0)];
        Pools = Map.Client.Pools.Keys.ToDictionary(static id => id, CountPgs);
        Failures = new FailureAnalysis(this, baseline);
    }

    public PgMapper Mapper { get; }

    public OsdMap Map => Mapper.OsdMap;

    public UsageProjection Projection { get; }

    public IReadOnlyDictionary<long, PoolHealth> Pools { get; }

    public FailureAnalysis Failures { get; }

    /// <summary>The OSDs that hold a PG after all backfill.</summary>
    public IEnumerable<int> Osds => Projection.Osds.Where(osd => _pgs[osd] > 0);

    public string NameOf(long pool) => Map.Client.PoolNames.GetValueOrDefault(pool, $"{pool}");

    public long? UsedBy(int osd) => Map.Exists(osd) ? Projection.Used(osd) : 0;

    /// <summary>The utilization after all backfill; null if it is unknown.</summary>
    public double? LevelOf(int osd) => (double?)UsedBy(osd) / _baseline.Usage.Find(osd)?.Size;

    public int PgsOn(int osd) => osd < _pgs.Length ? _pgs[osd] : 0;

    /// <summary>An OSD creates each incoming PG at once, and keeps each leaving one until it has deleted it.</summary>
    public int PeakPgsOn(int osd) => osd < _peakPgs.Length ? _peakPgs[osd] : 0;

    private PoolHealth CountPgs(long id)
    {
        var pool = Map.Client.Pools[id];
        var cursor = Mapper.OpenPool(id);
        var sizes = _baseline.Usage.ShardSizes(id, cursor.Count);
        var health = new PoolHealth();
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);
            var holders = _baseline.Usage.HoldersOf(id, seed);
            var up = cursor.Up.Length - cursor.Up.Count(Shards.NoOsd);
            var copies = 0;
            foreach (var osd in holders)
            {
                copies += Map.IsUp(osd) ? 1 : 0;
                Add(_peakPgs, osd, cursor.Upmapped.Contains(osd) ? 0 : 1);
            }

            foreach (var osd in cursor.Upmapped)
            {
                Add(_pgs, osd, 1);
                Add(_peakPgs, osd, 1);
            }

            // The OSDs that have the data keep serving a PG, even if CRUSH no longer chooses them. An empty PG needs no backfill.
            var serving = sizes[seed] == 0 ? Math.Max(up, copies) : copies;
            health.Inactive += up == 0 || serving < pool.MinSize ? 1 : 0;
            health.Unplaced += cursor.Upmapped.Length - cursor.Upmapped.Count(Shards.NoOsd) < pool.MinSize ? 1 : 0;
            health.Degraded += up < pool.Size ? 1 : 0;
            health.Copies += sizes[seed] == 0 ? pool.Size : Math.Min(copies, pool.Size);
            health.Bytes += sizes[seed];
        }

        return health;
    }

    private static void Add(int[] counts, int osd, int pgs)
    {
        if ((uint)osd < counts.Length)
        {
            counts[osd] += pgs;
        }
    }

    /// <summary>Counts of one pool's PGs.</summary>
    internal sealed class PoolHealth
    {
        public int Inactive { get; set; }

        /// <summary>CRUSH finds fewer than <c>min_size</c> OSDs for them.</summary>
        public int Unplaced { get; set; }

        /// <summary>They lack a shard after all backfill.</summary>
        public int Degraded { get; set; }

        /// <summary>The shards that are on OSDs that are up, before any backfill.</summary>
        public long Copies { get; set; }

        /// <summary>One shard of each PG together; null if it is unknown.</summary>
        public long? Bytes { get; set; } = 0;
    }
}
