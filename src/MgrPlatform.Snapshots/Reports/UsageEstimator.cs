using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>Divides a report's totals for each pool and device class among the PGs and OSDs.</summary>
internal sealed class UsageEstimator(ReportValue report, OsdMap map, IReadOnlyDictionary<int, ReportValue> metadata)
{
    private const int Kib = 1024;

    /// <summary>Keeps an estimate clear of a fullness ratio.</summary>
    private const double RatioMargin = 1e-4;

    private const PgState Unfound = PgState.RecoveryUnfound | PgState.BackfillUnfound;

    private static readonly Counter[] Counters =
    [
        new("num_bytes", ObjectStat.Bytes),
        new("num_objects", ObjectStat.Objects),
        new("num_object_clones", ObjectStat.ObjectClones),
        new("num_object_copies", ObjectStat.ObjectCopies),
        new("num_objects_dirty", ObjectStat.ObjectsDirty),
        new("num_objects_omap", ObjectStat.ObjectsOmap),
        new("num_large_omap_objects", ObjectStat.LargeOmapObjects),
        new("num_omap_bytes", ObjectStat.OmapBytes),
        new("num_omap_keys", ObjectStat.OmapKeys),
        new("num_read", ObjectStat.Reads),
        new("num_read_kb", ObjectStat.ReadKb),
        new("num_write", ObjectStat.Writes),
        new("num_write_kb", ObjectStat.WriteKb),
        new("num_objects_degraded", ObjectStat.ObjectsDegraded, PgState.Degraded),
        new("num_objects_misplaced", ObjectStat.ObjectsMisplaced, PgState.Remapped),
        new("num_objects_unfound", ObjectStat.ObjectsUnfound, Unfound, PgState.Degraded),
        new("num_scrub_errors", ObjectStat.ScrubErrors, PgState.Inconsistent),
    ];

    private readonly CrushIndex _crush = CrushIndex.Of(map.Client.Crush);
    private readonly OrderedDictionary<PgId, PgStat> _pgs = [];
    private readonly SortedDictionary<(long Pool, int Osd), StoreStatfs> _poolUsage = [];
    private readonly StoreStatfs[] _data = [.. Enumerable.Repeat(StoreStatfs.Zero, map.Client.MaxOsd)];
    private readonly uint[] _copies = new uint[map.Client.MaxOsd];

    public PgMapImage Estimate(List<EstimatedPg> pgs, UTime time)
    {
        var totals = report["pool_stats"].ById(static pool => pool["poolid"].Number<long>(), static pool => pool);
        foreach (var pool in pgs.GroupBy(static pg => pg.Id.Pool))
        {
            AddPool(pool.Key, [.. pool], totals.GetValueOrDefault(pool.Key) ?? new ReportValue(default), time);
        }

        // A manager has no usage for an OSD that is out.
        var ids = Enumerable.Range(0, map.Client.MaxOsd).Where(map.Exists).ToList();
        var osds = ids.ToDictionary(static osd => osd, static _ => OsdStat.Zero);
        var byClass = report["osd_sum_by_class"];
        var hasClasses = ids.Where(map.IsIn).All(osd => byClass[_crush.ClassOf(osd) ?? ""].Exists);
        foreach (var group in ids.Where(map.IsIn).GroupBy(osd => hasClasses ? _crush.ClassOf(osd) : null))
        {
            AddOsds([.. group], group.Key is null ? report["osd_sum"].Required : byClass[group.Key], osds);
        }

        return new PgMapImage { MapVersion = 1, Stamp = time, Pgs = _pgs, Osds = osds, PoolStatfs = _poolUsage };
    }

    /// <summary>The parts add up to the total exactly, unless all weights are zero.</summary>
    private static long[] Divide(long total, long[] weights)
    {
        var all = weights.Aggregate(Int128.Zero, static (sum, weight) => sum + weight);
        var parts = new long[weights.Length];
        var (passed, given) = (Int128.Zero, 0L);
        for (var at = 0; at < parts.Length && all > 0; at++)
        {
            passed += weights[at];
            parts[at] = (long)(Math.Max(0, total) * passed / all) - given;
            given += parts[at];
        }

        return parts;
    }

    private void AddPool(long id, EstimatedPg[] pgs, ReportValue totals, UTime time)
    {
        // The totals do not include unknown PGs.
        var widths = Array.ConvertAll(pgs, pg =>
            pg.State == PgState.Unknown ? 0 : (long)(PgEstimates.WidthOf(pg.Id.Seed, (uint)pgs.Length) * SnapshotFormat.MaxPgs));
        var objects = totals.Exists ? totals["stat_sum"]["num_objects"].Number<long>() : 0;
        var shares = objects > 0 ? Divide(objects, widths) : widths;
        var parts = Array.ConvertAll(Counters, counter => Divide(totals["stat_sum"][counter.Key].Number(0L), counter.Weigh(pgs, shares)));
        Dictionary<int, double> held = [];
        foreach (var (at, pg) in pgs.Index())
        {
            var sum = ObjectStatSum.Of([.. Counters.Select((counter, index) => (counter.Stat, parts[index][at]))]);
            _pgs[pg.Id] = PgEstimates.CleanStat(pg.Placement, map.Epoch, time) with
            {
                State = pg.State,
                Stats = sum,
                AvailableNoMissing = pg.State.HasFlag(PgState.Degraded) ? CompleteShards(pg) : [],
            };
            foreach (var osd in pg.Holders.Where(_ => pg.State != PgState.Unknown))
            {
                held[osd] = held.GetValueOrDefault(osd) + shares[at];
                _copies[osd]++;
            }
        }

        AddPoolUsage(id, totals, held, Math.Max(1, shares.Sum()));
    }

    /// <summary><c>osd ok-to-stop</c> counts these. During log-based recovery, it is unknown which OSDs have all objects.</summary>
    private PgShard[] CompleteShards(EstimatedPg pg)
    {
        var isErasure = map.Client.Pools[pg.Id.Pool].Type == PoolType.Erasure;
        var shards = pg.Placement.Acting.Select((osd, at) => new PgShard(osd, isErasure ? (sbyte)at : PgShard.NoShard));
        return (pg.State & (PgState.Recovering | PgState.RecoveryWait | Unfound)) != 0 ? [] : [.. shards.Where(s => map.IsUp(s.Osd))];
    }

    /// <param name="held">By OSD, how many of the pool's <paramref name="shares"/> it has a copy of.</param>
    private void AddPoolUsage(long id, ReportValue totals, Dictionary<int, double> held, long shares)
    {
        var store = totals["store_stats"];
        var allCopies = Math.Max(1, held.Values.Sum());
        var copyBytes = Math.Max(0, totals["stat_sum"]["num_bytes"].Number(0L)) / PgEstimates.DataShardsOf(map, map.Client.Pools[id]);
        var isMeasured = AllOsdsCount("num_per_pool_osds") > 0;
        foreach (var (osd, share) in held)
        {
            var plain = (long)(copyBytes * share / shares);
            var usage = StoreStatfs.Zero with
            {
                Allocated = isMeasured ? Part("allocated") : plain,
                DataStored = isMeasured ? Part("data_stored") : plain,
                DataCompressed = Part("data_compressed"),
                DataCompressedAllocated = Part("data_compressed_allocated"),
                DataCompressedOriginal = Part("data_compressed_original"),
                OmapAllocated = Part("omap_allocated"),
            };
            _poolUsage[(id, osd)] = usage;
            _data[osd] = _data[osd].Add(usage);

            long Part(string key) => (long)(Math.Max(0, store[key].Number(0L)) * share / allCopies);
        }
    }

    /// <summary>1 if the sum counts every OSD under this key, and otherwise 0.</summary>
    private int AllOsdsCount(string key) => report["osd_sum"][key].Number(0) == report["osd_sum"]["num_osds"].Number(-1) ? 1 : 0;

    /// <summary>Space that no pool accounts for, such as BlueStore's database, is divided evenly.</summary>
    private void AddOsds(int[] ids, ReportValue sum, Dictionary<int, OsdStat> osds)
    {
        var total = (double)sum["kb"].Number<ulong>() * Kib;
        var sizes = SizesOf(ids, total);
        var data = ids.Sum(DataOn);
        var used = total > 0 ? sizes.Sum() * sum["kb_used"].Number<ulong>() * Kib / total : data;
        foreach (var (osd, size) in ids.Zip(sizes))
        {
            var estimate = used >= data ? DataOn(osd) + ((used - data) / ids.Length) : DataOn(osd) * used / data;
            var statfs = _data[osd] with
            {
                Total = (ulong)size,
                Available = size > 0 ? (ulong)(size * (1 - FitToFlags(osd, estimate / size))) : 0,
                InternalMetadata = sum["kb_used_meta"].Number(0L) * Kib / ids.Length,
            };
            osds[osd] = new OsdStat
            {
                Statfs = statfs,
                PgCount = _copies[osd],
                OsdCount = 1,
                PerPoolOsdCount = AllOsdsCount("num_per_pool_osds"),
                PerPoolOmapOsdCount = AllOsdsCount("num_per_pool_omap_osds"),
                Kb = (long)(statfs.Total / Kib),
                KbUsed = (long)(statfs.UsedRaw / Kib),
                KbAvailable = (long)(statfs.Available / Kib),
                KbUsedData = statfs.Allocated / Kib,
                KbUsedOmap = statfs.OmapAllocated / Kib,
                KbUsedMeta = statfs.InternalMetadata / Kib,
            };
        }
    }

    private double DataOn(int osd) => (double)_data[osd].Allocated + _data[osd].OmapAllocated;

    /// <summary>OSDs without a size in their metadata share the rest of the total by CRUSH weight.</summary>
    private double[] SizesOf(int[] ids, double total)
    {
        var rest = Math.Max(0, total - ids.Sum(DeviceSize));
        var weights = ids.Where(osd => DeviceSize(osd) == 0).Sum(Weight);
        return Array.ConvertAll(ids, osd => DeviceSize(osd) is > 0 and var size ? size : rest * Weight(osd) / weights);

        double Weight(int osd) => Math.Max(1, _crush.WeightOf(osd));
    }

    /// <summary>BlueStore adds a separate database device to the OSD's size.</summary>
    private double DeviceSize(int osd)
    {
        if (!metadata.TryGetValue(osd, out var fields))
        {
            return 0;
        }

        var database = fields["bluefs_single_shared_device"].IsTrue ? 0 : fields["bluefs_db_size"].Number(0UL);
        return (double)fields["bluestore_bdev_size"].Number(0UL) + database;
    }

    /// <summary>The OSD map records which fullness ratios an OSD has passed, which bounds its usage on both sides.</summary>
    private double FitToFlags(int osd, double ratio)
    {
        var (state, limits) = (map.StateOf(osd), map.Daemons);
        var passed = state.HasFlag(OsdState.Full) ? limits.FullRatio
            : state.HasFlag(OsdState.BackfillFull) ? limits.BackfillFullRatio
            : state.HasFlag(OsdState.NearFull) ? limits.NearFullRatio
            : 0;
        float[] ratios = [limits.NearFullRatio, limits.BackfillFullRatio, limits.FullRatio];
        var next = ratios.Where(limit => limit > passed).Append(1).Min();
        return Math.Clamp(Math.Max(Math.Min(ratio, next - RatioMargin), passed > 0 ? passed + RatioMargin : 0), 0, 1);
    }

    /// <param name="States">The count goes to the PGs in the first of these states that any PG has, or else to all PGs.</param>
    private sealed record Counter(string Key, ObjectStat Stat, params PgState[] States)
    {
        public long[] Weigh(EstimatedPg[] pgs, long[] shares)
        {
            var state = Array.Find(States, state => Array.Exists(pgs, pg => (pg.State & state) != 0));
            return state == PgState.Unknown ? shares : [.. pgs.Select((pg, at) => (pg.State & state) != 0 ? Math.Max(1, shares[at]) : 0)];
        }
    }
}
