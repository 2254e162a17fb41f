using System.Collections.ObjectModel;
using MgrPlatform.Manager.Pg.Accounting;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>The PG map after a step, with the OSD map it was checked against. Immutable; expensive values are computed lazily.</summary>
public sealed class PgMapSnapshot : IPgStatistics
{
    public static readonly PgMapSnapshot Empty =
        new(new OsdMap(new OsdMapClientPart(), new OsdMapDaemonPart(), 0), [], new SortedList<int, OsdStat>()) { IsCollecting = true };

    private readonly Lazy<OsdStat> _osdSum;
    private readonly Lazy<IReadOnlyDictionary<string, OsdStat>> _osdSumByClass;
    private readonly Lazy<IReadOnlyDictionary<int, long>> _availableByRule;
    private readonly Lazy<IReadOnlyDictionary<long, SnapInterval[]>> _purgedSnaps;

    /// <param name="previous">Its sums over the OSDs are reused if neither their statistics nor the OSD map have changed.</param>
    internal PgMapSnapshot(
        OsdMap osdMap, IReadOnlyList<PoolSnapshot> pools, IReadOnlyDictionary<int, OsdStat> osds, PgMapSnapshot? previous = null)
    {
        OsdMap = osdMap;
        Pools = pools;
        Osds = osds;
        Sum = SumOf(pools);
        var same = previous is not null && ReferenceEquals(previous.OsdMap, osdMap) && ReferenceEquals(previous.Osds, osds)
            ? previous
            : null;
        _osdSum = same?._osdSum ?? new(() => OsdSums.Of(osds.Values));
        _osdSumByClass = same?._osdSumByClass ?? new(() => OsdSums.ByClass(osdMap, osds));
        _availableByRule = same?._availableByRule ?? new(() => RuleSpace.Of(osdMap, osds));
        _purgedSnaps = new(() => SnapsPurged.Of(pools));
        PgToken = previous is not null && HaveSamePgs(previous.Pools, pools) ? previous.PgToken : new object();
    }

    public OsdMap OsdMap { get; }

    /// <summary>Incremented with each step.</summary>
    public long Version { get; init; }

    /// <summary>
    /// Consecutive snapshots share this token if they differ only in their version, their stamps, and the time that a rate of zero covers.
    /// Results that depend on none of these can be cached under it.
    /// </summary>
    internal object ContentToken { get; init; } = new();

    /// <summary>Consecutive snapshots share this token if no PG has changed, as in a cluster without I/O whose OSDs report.</summary>
    internal object PgToken { get; }

    public UTime Stamp { get; init; }

    /// <inheritdoc cref="PgMap.IsReady"/>
    public bool IsReady { get; init; }

    /// <summary>The term has just begun, and the first reports of some OSDs are still expected.</summary>
    public bool IsCollecting { get; init; }

    /// <summary>OSDs that are up or in, and that no sum includes because they have not reported to this manager.</summary>
    public IEnumerable<int> MissingOsds => FindMissing(OsdMap, Osds);

    /// <summary>Sorted by pool ID.</summary>
    public IReadOnlyList<PoolSnapshot> Pools { get; }

    /// <summary>The statistics that the OSDs reported, by OSD ID.</summary>
    public IReadOnlyDictionary<int, OsdStat> Osds { get; }

    /// <summary>How many PGs each OSD that is out last reported to store. As in Ceph, its entry in <see cref="Osds"/> is zero.</summary>
    internal IReadOnlyDictionary<int, long> PgsOnOutOsds { get; init; } = ReadOnlyDictionary<int, long>.Empty;

    public int PgCount { get; init; }

    public int ActivePgCount { get; init; }

    public int UnknownPgCount { get; init; }

    /// <summary>PG counts by state bits.</summary>
    public IReadOnlyDictionary<PgState, int> PgsByState { get; init; } = ReadOnlyDictionary<PgState, int>.Empty;

    /// <summary>PG counts by OSD. 2147483647 represents a missing OSD.</summary>
    public IReadOnlyDictionary<int, OsdPgCount> PgsByOsd { get; init; } = ReadOnlyDictionary<int, OsdPgCount>.Empty;

    /// <summary>For each OSD, the number of PGs whose peering it blocks.</summary>
    public IReadOnlyDictionary<int, int> BlockedBy { get; init; } = ReadOnlyDictionary<int, int>.Empty;

    /// <summary>The sum over all pools. As in Ceph, it excludes the stores' usage.</summary>
    public PoolStat Sum { get; }

    public PoolStat Delta { get; init; } = PoolStat.Zero;

    public UTime DeltaDuration { get; init; }

    public OsdStat OsdSum => _osdSum.Value;

    public IReadOnlyDictionary<string, OsdStat> OsdSumByClass => _osdSumByClass.Value;

    /// <summary>For each CRUSH rule in use, the bytes that can be written until the first OSD is full, counting all replicas.</summary>
    public IReadOnlyDictionary<int, long> AvailableByRule => _availableByRule.Value;

    /// <summary>For each pool, the snapshots that are purged from all of its PGs.</summary>
    public IReadOnlyDictionary<long, SnapInterval[]> PurgedSnaps => _purgedSnaps.Value;

    /// <summary>All PGs, by pool and number. Each is allocated when it is read; <see cref="PgInfos"/> is cheaper.</summary>
    public IEnumerable<KeyValuePair<PgId, PgStat>> Pgs => EachPg(static (pgs, seed) => pgs[seed]);

    /// <summary>The state and placement of all PGs, by pool and number.</summary>
    public IEnumerable<KeyValuePair<PgId, PgInfo>> PgInfos => EachPg(static (pgs, seed) => pgs.Info(seed));

    /// <summary>The PGs that have the OSD in their up or acting set, sorted.</summary>
    public IEnumerable<PgId> PgsOf(int osd) =>
        Pools.SelectMany(pool => pool.Pgs.OnOsd(osd).Select(seed => new PgId(pool.Id, (uint)seed)));

    public PoolSnapshot? PoolOf(long id)
    {
        for (var i = 0; i < Pools.Count; i++)
        {
            if (Pools[i].Id == id)
            {
                return Pools[i];
            }
        }

        return null;
    }

    IPoolStatistics? IPgStatistics.PoolOf(long id) => PoolOf(id);

    public IEnumerable<PgId> PgsInState(Func<PgState, bool> isWanted) => PgSearch.InState(Pools, isWanted);

    public long? CountStoredPgs(int osd) => Osds.TryGetValue(osd, out var stat) ? PgsOnOutOsds.GetValueOrDefault(osd, stat.PgCount) : null;

    public PgStat? Find(PgId id) => PoolOf(id.Pool) is { } pool && id.Seed < pool.Pgs.Count ? pool.Pgs[(int)id.Seed] : null;

    public PgInfo? FindInfo(PgId id) =>
        PoolOf(id.Pool) is { } pool && id.Seed < pool.Pgs.Count ? pool.Pgs.Info((int)id.Seed) : null;

    /// <summary>As <c>ceph pg getmap</c> hands it out.</summary>
    public PgMapImage ToImage() => ToImageWithoutPgs() with { Pgs = new OrderedDictionary<PgId, PgStat>(Pgs) };

    /// <summary>Encodes <see cref="ToImage"/> without building it.</summary>
    /// <param name="allocate">Returns memory of exactly the given length.</param>
    internal Memory<byte> EncodeImage(Func<long, Memory<byte>> allocate)
    {
        var pools = Pools.ToDictionary(static pool => pool.Id, static pool => pool.Pgs);
        return ToImageWithoutPgs().EncodeWith(PgInfos, id => pools[id.Pool].Counters((int)id.Seed), allocate);
    }

    private PgMapImage ToImageWithoutPgs() => new()
    {
        MapVersion = (ulong)Version,
        Osds = Osds,
        Stamp = Stamp,
        PoolStatfs = new OrderedDictionary<(long Pool, int Osd), StoreStatfs>(
            Pools.SelectMany(static pool => pool.Statfs.Select(used => KeyValuePair.Create((pool.Id, used.Key), used.Value)))),
    };

    internal static IEnumerable<int> FindMissing(OsdMap map, IReadOnlyDictionary<int, OsdStat> reported) =>
        Enumerable.Range(0, map.Client.OsdStates.Count).Where(osd => (map.IsUp(osd) || map.IsIn(osd)) && !reported.ContainsKey(osd));

    private IEnumerable<KeyValuePair<PgId, T>> EachPg<T>(Func<PgList, int, T> read)
    {
        foreach (var pool in Pools)
        {
            for (var seed = 0; seed < pool.Pgs.Count; seed++)
            {
                yield return new(new PgId(pool.Id, (uint)seed), read(pool.Pgs, seed));
            }
        }
    }

    private static bool HaveSamePgs(IReadOnlyList<PoolSnapshot> before, IReadOnlyList<PoolSnapshot> after) =>
        before.Count == after.Count && before.Zip(after).All(static pools => ReferenceEquals(pools.First.Pgs, pools.Second.Pgs));

    private static PoolStat SumOf(IReadOnlyList<PoolSnapshot> pools)
    {
        var counts = new long[ObjectStatSum.Count];
        long logSize = 0, ondiskLogSize = 0;
        int up = 0, acting = 0;
        foreach (var pool in pools)
        {
            pool.Sum.Stats.AddTo(counts);
            logSize += pool.Sum.LogSize;
            ondiskLogSize += pool.Sum.OndiskLogSize;
            up += pool.Sum.Up;
            acting += pool.Sum.Acting;
        }

        return new PoolStat(ObjectStatSum.From(counts), logSize, ondiskLogSize, up, acting, StoreStatfs.Zero, 0);
    }
}
