using MgrPlatform.Manager.Pg.Accounting;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>
/// The PG statistics that OSDs report, checked against the OSD map, with sums and rates. Reports become visible with <see cref="Advance"/>
/// and <see cref="Follow"/>, as in Ceph's manager with each tick and each map: between two steps nothing that a reader sees changes. Pure
/// and single-threaded; <see cref="Current"/> may be read from any thread.
/// </summary>
public sealed class PgMap
{
    // Ceph's monitors allow 65536. A count above this limit in a map is not trusted.
    private const uint MaxPgsPerPool = 1 << 20;

    private readonly PgMapOptions _options;
    private readonly UTime _started;
    private readonly SortedDictionary<long, PoolAccount> _pools = [];
    private readonly Dictionary<int, OsdStat> _osds = [];
    private readonly PgTally _tally = new();
    private readonly StatDelta _delta;
    private readonly HashSet<int> _reported = [];

    // What was reported since the last step; bounded by what the OSD map has.
    private readonly Dictionary<int, OsdStat> _newOsds = [];
    private readonly Dictionary<(long Pool, int Osd), StoreStatfs> _newStatfs = [];

    private IReadOnlyDictionary<int, OsdStat>? _osdsSnapshot; // Null after a change.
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
        restored.FollowPools(map);
        if (previous is not null)
        {
            restored.Load(map, previous);
            restored.Advance(previous.Stamp); // A pool's rate has no start time before its second step.
        }

        return restored.Load(map, image);
    }

    /// <summary>Records the report of an OSD whose session identifies it as <paramref name="osd"/>.</summary>
    public PgReportResult Ingest(int osd, MPGStats report)
    {
        if (_osdMap is not { } map || !map.IsUp(osd))
        {
            return PgReportResult.Refused;
        }

        NoteOsd(osd, report.OsdStat, map);
        var taken = TakePgs(osd, report);

        foreach (var (pool, statfs) in report.Pools)
        {
            if (_pools.TryGetValue(pool, out var account))
            {
                NoteStatfs(account, (pool, osd), statfs);
            }
        }

        NoteReporter(osd, map);
        return new PgReportResult(taken, report.PgStats.Count - taken);
    }

    /// <summary>
    /// Applies an OSD map: PGs of deleted pools are removed, those of new pools are unknown, and those whose primary is down are stale.
    /// </summary>
    public PgMapSnapshot Follow(OsdMap map, UTime now)
    {
        _osdMap = map;
        _firstAwaited = 0;
        return Step(now, map, isNewMap: true);
    }

    /// <summary>Applies the pending reports. Call it with each tick (<c>mgr_tick_period</c>, 2 s), before the digest is made.</summary>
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
        foreach (var (id, stat) in image.Pgs)
        {
            if (_pools.TryGetValue(id.Pool, out var pool) && id.Seed < pool.Pgs.Length)
            {
                pool.Set(id.Seed, stat);
            }
        }

        foreach (var (key, statfs) in image.PoolStatfs)
        {
            _newStatfs[key] = statfs;
        }

        _osds.Clear();
        foreach (var (osd, stat) in image.Osds)
        {
            _newOsds[osd] = stat;
        }

        _version = (long)image.MapVersion - 1;
        return Follow(map, image.Stamp);
    }

    private void NoteOsd(int osd, OsdStat stat, OsdMap map)
    {
        // An out OSD is excluded from the sums, but its sequence number shows waiting clients that it is alive.
        if (!map.IsIn(osd))
        {
            _newOsds[osd] = OsdStat.Zero with { Sequence = stat.Sequence };
            return;
        }

        if (_newOsds.TryGetValue(osd, out var known) || _osds.TryGetValue(osd, out known))
        {
            stat.Share(known);
        }

        _newOsds[osd] = stat;
    }

    private void NoteStatfs(PoolAccount account, (long Pool, int Osd) key, StoreStatfs statfs)
    {
        if (account.StatfsOf(key.Osd) == statfs)
        {
            _newStatfs.Remove(key); // As it was: most stores are idle most of the time.
        }
        else
        {
            _newStatfs[key] = statfs;
        }
    }

    /// <summary>
    /// PGs are accounted at once, while their statistics are in the CPU's cache. The last snapshot keeps its own arrays and sums.
    /// </summary>
    private int TakePgs(int osd, MPGStats report)
    {
        var taken = 0;
        foreach (var (id, stat) in report.PgStats)
        {
            if (stat.ActingPrimary != osd || !_pools.TryGetValue(id.Pool, out var pool) || id.Seed >= pool.Pgs.Length)
            {
                continue;
            }

            var known = pool.Pgs[(int)id.Seed];
            if (!IsNewer(stat, known))
            {
                continue;
            }

            taken++;
            stat.Share(known);
            if (stat.ReportedSequence != known.ReportedSequence || stat != known) // An OSD repeats the report of an idle PG.
            {
                pool.Set(id.Seed, stat);
            }
        }

        return taken;
    }

    private static bool IsNewer(PgStat stat, PgStat known) =>
        (stat.ReportedEpoch, stat.ReportedSequence).CompareTo((known.ReportedEpoch, known.ReportedSequence)) >= 0;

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
        TakeNoted(map);
        if (isNewMap)
        {
            FollowOsds(map);
            FollowPools(map);
            ApplyEarlier(map);
            MarkStale(map, now);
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
        Current = Snapshot(map);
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

    private void TakeNoted(OsdMap map)
    {
        foreach (var ((id, osd), statfs) in _newStatfs)
        {
            if (_pools.TryGetValue(id, out var pool) && map.Exists(osd))
            {
                pool.SetStatfs(osd, statfs);
            }
        }

        foreach (var (osd, stat) in _newOsds)
        {
            _osds[osd] = stat;
            _osdsSnapshot = null;
        }

        _newStatfs.Clear();
        _newOsds.Clear();
    }

    private void FollowOsds(OsdMap map)
    {
        _osdsSnapshot = null;
        foreach (var (osd, stat) in _osds.ToArray())
        {
            if (!map.Exists(osd))
            {
                _osds.Remove(osd);
                foreach (var (_, pool) in _pools)
                {
                    pool.RemoveStatfs(osd);
                }
            }
            else if (!map.IsIn(osd))
            {
                if (stat.Statfs.Total != 0)
                {
                    _osds[osd] = OsdStat.Zero;
                }
            }
            else if (!map.IsUp(osd) && stat.OpQueueAgeHistogram.Count > 0)
            {
                _osds[osd] = stat with { OpQueueAgeHistogram = [] };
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
            _osds[osd] = map.IsIn(osd) ? stat : OsdStat.Zero;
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
            if (_pools.TryGetValue(id.Pool, out var pool) && id.Seed < pool.Pgs.Length)
            {
                pool.Set(id.Seed, stat);
            }
        }
    }

    private void MarkStale(OsdMap map, UTime now)
    {
        foreach (var (_, pool) in _pools)
        {
            for (var seed = 0; seed < pool.Pgs.Length; seed++)
            {
                var primary = pool.CheckFields[seed].ActingPrimary;
                if (primary != -1 && !map.IsUp(primary) && pool.Pgs[seed] is var stat && (stat.State & PgState.Stale) == 0)
                {
                    pool.Set((uint)seed, stat with { State = stat.State | PgState.Stale, LastUnstale = now });
                }
            }
        }
    }

    private bool IsCollecting(OsdMap map)
    {
        var elapsed = Math.Abs(_stamp.ToNanoseconds() - _started.ToNanoseconds());
        return elapsed < _options.CollectionTimeout.TotalNanoseconds
            && PgMapSnapshot.FindMissing(map, _osds).Any(osd => !IsReady || map.IsUp(osd));
    }

    private PgMapSnapshot Snapshot(OsdMap map) => new(
        map,
        [.. _pools.Values.Select(static pool => pool.ToSnapshot())],
        _osdsSnapshot ??= new SortedList<int, OsdStat>(_osds),
        Current)
    {
        Version = _version,
        Stamp = _stamp,
        IsReady = IsReady,
        IsCollecting = IsCollecting(map),
        PgCount = _tally.Total,
        ActivePgCount = _tally.Active,
        UnknownPgCount = _tally.Unknown,
        PgsByState = _tally.ByState(),
        PgsByOsd = _tally.ByOsd(),
        BlockedBy = _tally.BlockedBy(),
        Delta = _delta.ToStat(),
        DeltaDuration = UTime.FromNanoseconds(_delta.Nanoseconds),
    };
}
