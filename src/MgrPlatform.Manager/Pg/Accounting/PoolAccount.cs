using MgrPlatform.Manager.Pg.Storage;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Accounting;

/// <summary>A pool's PGs and their sums, which are updated with each change.</summary>
internal sealed class PoolAccount(long id, PgMapOptions options, PgTally tally)
{
    private readonly PgTable _pgs = new();
    private readonly long[] _countsBefore = new long[ObjectStatSum.Count];
    private readonly Dictionary<PgState, int> _byState = [];
    private readonly OsdTable<StoreStatfs> _statfs = new();
    private readonly StatDelta _delta = new(options.SmoothIntervals);
    private StatfsTally _statfsSum;
    private bool _hadBefore;
    private UTime _deltaStamp;
    private int _up;
    private int _acting;

    public ReadOnlySpan<long> Counts => _pgs.Sum[..ObjectStatSum.Count];

    /// <summary>Whether the pool has a rate, and it is zero.</summary>
    public bool IsQuiet => _hadBefore && _delta.IsZero;

    public int PgCount => _pgs.Count;

    public PgInfo Info(int seed) => _pgs.Info(seed);

    /// <inheritdoc cref="PageWriter.Prefetch"/>
    public void Prefetch(int seed) => _pgs.Prefetch(seed);

    /// <summary>Notes the sums that the next delta is taken from.</summary>
    public void BeginStep()
    {
        Counts.CopyTo(_countsBefore.AsSpan());
        _hadBefore = true;
    }

    /// <summary>Ends a step. A pool's first step has nothing to compare with, nor has a pool whose sums were all zero.</summary>
    /// <param name="isWhole">
    /// Whether all OSDs had reported before this step. Otherwise first reports would be counted as new writes.
    /// </param>
    public void EndStep(UTime now, bool isWhole)
    {
        if (!_hadBefore)
        {
            return;
        }

        var limit = 2 * options.DeltaResetInterval.Ticks * TimeSpan.NanosecondsPerTick;
        var elapsed = Math.Min(now.ToNanoseconds() - _deltaStamp.ToNanoseconds(), limit);
        _deltaStamp = now;
        if (isWhole && _countsBefore.AsSpan().ContainsAnyExcept(0))
        {
            _delta.Add(_countsBefore, Counts, elapsed);
        }
    }

    public void Set(int seed, PgStat stat)
    {
        _pgs.SetCounters(seed, stat.ToCounters());
        SetInfo(seed, stat.Info);
    }

    /// <summary>Returns false, and changes nothing, if a later report of the PG is stored.</summary>
    public bool SetUnlessOlder(int seed, PgInfo part, in PgCounters counters)
    {
        if (!_pgs.SetCountersUnlessOlder(seed, counters))
        {
            return false;
        }

        SetInfo(seed, part);
        return true;
    }

    public void MarkStale(int seed, UTime now)
    {
        var part = _pgs.Info(seed);
        if (!part.State.Has(PgState.Stale))
        {
            _pgs.Read(seed, out var counters);
            Set(seed, new PgStat(part, counters) { State = part.State | PgState.Stale, LastUnstale = now });
        }
    }

    /// <summary>Appends unknown PGs or removes PGs from the end, as a split or a merge does.</summary>
    public void Resize(int count, UTime mapModified)
    {
        if (count == _pgs.Count)
        {
            return;
        }

        for (var seed = count; seed < _pgs.Count; seed++)
        {
            Account(_pgs.Info(seed), null);
        }

        var unknown = Unknown(mapModified);
        for (var seed = _pgs.Count; seed < count; seed++)
        {
            Account(null, unknown.Info);
        }

        _pgs.Resize(count, unknown);
    }

    /// <param name="statfs">Null removes the OSD.</param>
    public void SetStatfs(int osd, StoreStatfs? statfs)
    {
        var before = _statfs.Find(osd);
        if (before != statfs)
        {
            _statfsSum.Add(before ?? StoreStatfs.Zero, sign: -1);
            _statfsSum.Add(statfs ?? StoreStatfs.Zero);
            _statfs.Set(osd, statfs);
        }
    }

    public PoolSnapshot ToSnapshot(long version) => new(
        id,
        _pgs.Publish(version),
        new PoolStat(
            ObjectStatSum.From(Counts), _pgs.Sum.LogSize, _pgs.Sum.OndiskLogSize, _up, _acting, _statfsSum.ToStatfs(), (uint)_statfs.Count),
        new SortedList<PgState, int>(_byState),
        _hadBefore ? new PoolStatDelta(_delta.ToStat(), _deltaStamp) : null,
        UTime.FromNanoseconds(_delta.Nanoseconds),
        _statfs.ToSnapshot());

    /// <inheritdoc cref="PgMap.Recycle"/>
    public void Recycle(long newestKept) => _pgs.Recycle(newestKept);

    private void SetInfo(int seed, PgInfo part)
    {
        var before = _pgs.Info(seed);
        if (!ReferenceEquals(before, part))
        {
            Account(before, part);
            _pgs.SetInfo(seed, part);
        }
    }

    private void Account(PgInfo? before, PgInfo? after)
    {
        Count(before, -1);
        Count(after, 1);
        tally.Change(before, after);
    }

    private void Count(PgInfo? part, int step)
    {
        if (part is not null)
        {
            _up += step * part.Up.Count;
            _acting += step * part.Acting.Count;
            PgTally.Count(_byState, part.State, step);
        }
    }

    private static PgStat Unknown(UTime time) => new()
    {
        LastFresh = time,
        LastActive = time,
        LastChange = time,
        LastPeered = time,
        LastClean = time,
        LastUnstale = time,
        LastUndegraded = time,
        LastFullsized = time,
        LastScrubStamp = time,
        LastDeepScrubStamp = time,
        LastCleanScrubStamp = time,
    };
}
