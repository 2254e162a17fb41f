using System.Collections.Immutable;
using MgrPlatform.Manager.Pg.Accounting;
using MgrPlatform.Manager.Pg.Storage;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>
/// The PG statistics that OSDs report, checked against the OSD map, with sums and rates. Reports become visible with <see cref="Advance"/>
/// and <see cref="Follow"/>, as in Ceph's manager with each tick and each map: between two steps nothing that a reader sees changes. Pure
/// and single-threaded; snapshots may be read from any thread until <see cref="Recycle"/> releases them.
/// </summary>
public sealed class PgMap
{
    // Ceph's monitors allow 65536. A count above this limit in a map is not trusted.
    private const uint MaxPgsPerPool = 1 << 20;

    private readonly PgMapOptions _options;
    private readonly UTime _started;
    private readonly Dictionary<long, PoolAccount> _pools = [];
    private readonly PgTally _tally = new();
    private readonly StatDelta _delta;
    private readonly HashSet<int> _reported = [];
    private readonly PgReportReader _reader = new();

    private OsdTable<OsdStat> _osds = new();
    private ImmutableDictionary<int, long> _pgsOnOutOsds = ImmutableDictionary<int, long>.Empty;
    private bool _isCurrentFinal; // Nothing has arrived since the last step, and its rates were zero.
    private OsdMap? _osdMap;
    private UTime _stamp;
    private long[] _totalBefore = new long[ObjectStatSum.Count]; // At the end of the last step.
    private bool _wasReady; // At the end of the last step.
    private long _version;
    private int _firstAwaited; // Every OSD below it has reported or is down.
    private PgMapImage? _earlier; // Null once it has been applied.

    public PgMap(PgMapOptions options, UTime started)
    {
        _options = options;
        _started = started;
        _delta = new StatDelta(options.SmoothIntervals);
        Current = PgMapSnapshot.Empty;
    }

    /// <summary>The last statistics of OSDs that are down and of their PGs. They are applied with the first OSD map.</summary>
    public PgMapImage? Earlier { get => _earlier; init => _earlier = value; }

    /// <summary>The time at which PGs are marked stale, if their time stamps do not follow the time of the steps.</summary>
    public Func<DateTimeOffset>? PgClock { get; init; }

    /// <summary>As of the last step.</summary>
    public PgMapSnapshot Current { get; private set; }

    /// <summary>
    /// Whether every OSD that is up has reported, or was waited for long enough. Until then nothing is sent to the monitors.
    /// </summary>
    public bool IsReady { get; private set; }

    /// <summary>The reverse of <see cref="PgMapSnapshot.ToImage"/>. Pools, PGs and OSDs that the map lacks are left out.</summary>
    /// <param name="previous">The rates cover the time since this image. Without it they are zero.</param>
    public static PgMapSnapshot Restore(OsdMap map, PgMapImage image, PgMapImage? previous = null)
    {
        var options = new PgMapOptions
        {
            CollectionTimeout = TimeSpan.Zero, SmoothIntervals = 1, DeltaResetInterval = TimeSpan.FromDays(1),
        };
        var restored = new PgMap(options, image.Stamp) { IsReady = true };
        if (previous is not null)
        {
            restored.Load(map, previous);
            restored.Advance(previous.Stamp); // A pool's rate has no start time before its second step.
        }

        return restored.Load(map, image);
    }

    /// <summary>Records the report of an OSD whose session identifies it as <paramref name="osd"/>.</summary>
    /// <param name="front">An encoded <see cref="MPGStats"/>.</param>
    /// <exception cref="Wire.Encoding.WireFormatException">The report is malformed. None of it was recorded.</exception>
    public PgReportResult Ingest(int osd, ReadOnlySpan<byte> front, ushort version) => Apply(osd, Decode(osd, front, version));

    /// <summary>The first half of <see cref="Ingest"/>. Unlike the other members, it may be called from any thread at any time.</summary>
    /// <inheritdoc cref="PgReportReader.Read"/>
    internal PgStatsBuffer Decode(int osd, ReadOnlySpan<byte> front, ushort version) => _reader.Read(osd, front, version);

    /// <summary>The second half of <see cref="Ingest"/>.</summary>
    internal PgReportResult Apply(int osd, PgStatsBuffer report)
    {
        if (_osdMap is not { } map || !map.IsUp(osd))
        {
            return PgReportResult.Refused;
        }

        _isCurrentFinal = false;
        NoteOsd(osd, report.OsdStat, map);
        var taken = TakePgs(osd, report);
        foreach (var (pool, statfs) in report.Pools)
        {
            _pools.GetValueOrDefault(pool)?.SetStatfs(osd, statfs);
        }

        NoteReporter(osd, map);
        return new PgReportResult(taken, report.Pgs.Length - taken);
    }

    /// <summary>Lets later reports overwrite the storage of snapshots that have no reader. Without this call, all stay valid.</summary>
    /// <param name="newestKept">The snapshots up to this version stay valid, and so does the current one.</param>
    internal void Recycle(long newestKept)
    {
        foreach (var pool in _pools.Values)
        {
            pool.Recycle(newestKept);
        }
    }

    /// <summary>
    /// Applies an OSD map: PGs of deleted pools are removed, those of new pools are unknown, and those whose primary is down are stale.
    /// </summary>
    public PgMapSnapshot Follow(OsdMap map, UTime now)
    {
        _osdMap = map;
        _firstAwaited = 0;
        _isCurrentFinal = false;
        return Step(now, map, isNewMap: true);
    }

    /// <summary>Publishes the new reports. Call it with each tick (<c>mgr_tick_period</c>, 2 s), before the digest is made.</summary>
    public PgMapSnapshot Advance(UTime now)
    {
        if (_osdMap is not { } map)
        {
            return Current;
        }

        IsReady |= now.ToNanoseconds() - _started.ToNanoseconds() > _options.ReadinessLimit.Ticks * TimeSpan.NanosecondsPerTick;

        // A new cluster has no OSD whose report could end the wait, and its modules' health checks should not wait for the limit.
        IsReady = IsReady || !Enumerable.Range(0, map.Client.MaxOsd).Any(map.Exists);
        return Step(now, map, isNewMap: false);
    }

    private PgMapSnapshot Load(OsdMap map, PgMapImage image)
    {
        _osds = new();
        _earlier = image;
        _version = (long)image.MapVersion - 1;
        return Follow(map, image.Stamp);
    }

    private void NoteOsd(int osd, OsdStat stat, OsdMap map)
    {
        // An out OSD is excluded from the sums, but its sequence number shows waiting clients that it is alive.
        if (!map.IsIn(osd))
        {
            _osds.Set(osd, OsdStat.Zero with { Sequence = stat.Sequence });
            _pgsOnOutOsds = _pgsOnOutOsds.SetItem(osd, stat.PgCount);
            return;
        }

        _pgsOnOutOsds = _pgsOnOutOsds.Remove(osd);
        if (_osds.Find(osd) is { } known)
        {
            stat.Share(known);
        }

        _osds.Set(osd, stat);
    }

    private int TakePgs(int osd, PgStatsBuffer report)
    {
        // An OSD's PGs are scattered over the pages. In this short loop the CPU overlaps their cache misses; in the next it cannot.
        foreach (ref readonly var pg in report.Pgs)
        {
            PoolWith(pg.Id)?.Prefetch((int)pg.Id.Seed);
        }

        var taken = 0;
        foreach (ref readonly var pg in report.Pgs)
        {
            if (pg.Primary == osd && PoolWith(pg.Id) is { } pool && pool.SetUnlessOlder((int)pg.Id.Seed, pg.Info, pg.Counters))
            {
                taken++;
            }
        }

        return taken;
    }

    private PoolAccount? PoolWith(PgId id) => _pools.TryGetValue(id.Pool, out var pool) && id.Seed < pool.PgCount ? pool : null;

    private void NoteReporter(int osd, OsdMap map)
    {
        if (IsReady || !_reported.Add(osd))
        {
            return;
        }

        var osds = map.Client.OsdStates.Count;
        while (_firstAwaited < osds && (!map.IsUp(_firstAwaited) || _reported.Contains(_firstAwaited)))
        {
            _firstAwaited++;
        }

        IsReady = _firstAwaited == osds;
    }

    private PgMapSnapshot Step(UTime now, OsdMap map, bool isNewMap)
    {
        if (isNewMap)
        {
            var mayHaveNewStalePgs = _earlier is not null || HasOsdGoneDown(Current.OsdMap, map);
            FollowPools(map);
            ApplyEarlier(map);
            FollowOsds(map);
            _reader.ForgetDownOsds(map);
            if (mayHaveNewStalePgs)
            {
                MarkStale(map, PgClock is null ? now : UTime.From(PgClock()));
            }
        }

        // Until everything is known, late reports would look like a burst of writes. Ceph checks only whether anything was known.
        var total = Total();
        if (_wasReady && _totalBefore.AsSpan().ContainsAnyExcept(0))
        {
            _delta.Add(_totalBefore, total, now.ToNanoseconds() - _stamp.ToNanoseconds());
        }

        foreach (var (_, pool) in _pools)
        {
            pool.EndStep(now, _wasReady);
        }

        _wasReady = IsReady;
        _stamp = now;
        _version++;
        var isCollecting = IsCollecting(map);
        var isQuiet = _delta.IsZero && _pools.Values.All(static pool => pool.IsQuiet);
        var isUnchanged = _isCurrentFinal && isQuiet && IsReady == Current.IsReady && isCollecting == Current.IsCollecting;
        Current = Snapshot(map, isCollecting, isUnchanged ? Current.ContentToken : new object());
        _isCurrentFinal = isQuiet;
        _totalBefore = total;
        foreach (var (_, pool) in _pools)
        {
            pool.BeginStep();
        }

        return Current;
    }

    private long[] Total()
    {
        var total = new long[ObjectStatSum.Count];
        foreach (var (_, pool) in _pools)
        {
            var counts = pool.Counts;
            for (var i = 0; i < total.Length; i++)
            {
                total[i] = unchecked(total[i] + counts[i]);
            }
        }

        return total;
    }

    private void FollowOsds(OsdMap map)
    {
        foreach (var (osd, stat) in _osds)
        {
            if (!map.Exists(osd))
            {
                _osds.Set(osd, null);
                _pgsOnOutOsds = _pgsOnOutOsds.Remove(osd);
                foreach (var (_, pool) in _pools)
                {
                    pool.SetStatfs(osd, null);
                }
            }
            else if (!map.IsIn(osd))
            {
                if (stat.Statfs.Total != 0)
                {
                    _osds.Set(osd, OsdStat.Zero);
                    _pgsOnOutOsds = _pgsOnOutOsds.SetItem(osd, stat.PgCount);
                }
            }
            else if (!map.IsUp(osd) && stat.OpQueueAgeHistogram.Count > 0)
            {
                _osds.Set(osd, stat with { OpQueueAgeHistogram = [] });
            }
        }

        foreach (var (osd, _) in Current.PgsByOsd)
        {
            if (!map.Exists(osd))
            {
                _tally.Forget(osd);
            }
        }
    }

    private void FollowPools(OsdMap map)
    {
        var modified = map.Client.Modified;
        foreach (var id in _pools.Keys.Where(id => !map.Client.Pools.ContainsKey(id)).ToArray())
        {
            _pools[id].Resize(0, modified);
            _pools.Remove(id);
        }

        foreach (var (id, settings) in map.Client.Pools)
        {
            if (!_pools.TryGetValue(id, out var pool))
            {
                _pools[id] = pool = new PoolAccount(id, _options, _tally);
            }

            pool.Resize((int)Math.Min(settings.PgCount, MaxPgsPerPool), modified);
        }
    }

    private void ApplyEarlier(OsdMap map)
    {
        if (_earlier is not { } earlier)
        {
            return;
        }

        _earlier = null;
        foreach (var (osd, stat) in earlier.Osds.Where(pair => map.Exists(pair.Key)))
        {
            _osds.Set(osd, stat);
        }

        foreach (var ((id, osd), statfs) in earlier.PoolStatfs)
        {
            if (_pools.TryGetValue(id, out var pool) && map.Exists(osd))
            {
                pool.SetStatfs(osd, statfs);
            }
        }

        foreach (var (id, stat) in earlier.Pgs)
        {
            PoolWith(id)?.Set((int)id.Seed, stat);
        }
    }

    private static bool HasOsdGoneDown(OsdMap before, OsdMap after) =>
        Enumerable.Range(0, before.Client.OsdStates.Count).Any(osd => before.IsUp(osd) && !after.IsUp(osd));

    private void MarkStale(OsdMap map, UTime now)
    {
        foreach (var (_, pool) in _pools)
        {
            for (var seed = 0; seed < pool.PgCount; seed++)
            {
                var primary = pool.Info(seed).ActingPrimary;
                if (primary != -1 && !map.IsUp(primary))
                {
                    pool.MarkStale(seed, now);
                }
            }
        }
    }

    private bool IsCollecting(OsdMap map)
    {
        if (_isCurrentFinal && !Current.IsCollecting)
        {
            return false;
        }

        var elapsed = Math.Abs(_stamp.ToNanoseconds() - _started.ToNanoseconds());
        return elapsed < _options.CollectionTimeout.TotalNanoseconds
            && PgMapSnapshot.FindMissing(map, _osds).Any(osd => !IsReady || map.IsUp(osd));
    }

    private PgMapSnapshot Snapshot(OsdMap map, bool isCollecting, object contentToken) => new(
        map,
        [.. _pools.Values.Select(pool => pool.ToSnapshot(_version)).OrderBy(static pool => pool.Id)],
        _osds.ToSnapshot(),
        Current)
    {
        Version = _version,
        Stamp = _stamp,
        IsReady = IsReady,
        IsCollecting = isCollecting,
        ContentToken = contentToken,
        PgCount = _tally.Total,
        ActivePgCount = _tally.Active,
        UnknownPgCount = _tally.Unknown,
        PgsByState = _tally.ByState(),
        PgsByOsd = _tally.ByOsd(),
        PgsOnOutOsds = _pgsOnOutOsds,
        BlockedBy = _tally.BlockedBy(),
        Delta = _delta.ToStat(),
        DeltaDuration = UTime.FromNanoseconds(_delta.Nanoseconds),
    };
}
