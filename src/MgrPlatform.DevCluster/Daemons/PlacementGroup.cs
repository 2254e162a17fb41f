using MgrPlatform.DevCluster.Model;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>
/// A PG of recorded objects: which OSDs hold it, what each is missing, and what its primary would report. A returning OSD is missing the
/// writes made while it was down, and a new OSD is missing everything. Both recover at a constant rate.
/// </summary>
/// <param name="testClock">The time for its stamps, if that is not the real time.</param>
internal sealed class PlacementGroup(
    ObjectStatSum recorded, ClientRate rate, uint created, DateTimeOffset start, Func<DateTimeOffset>? testClock = null)
{
    private const int MaxLogEntries = 3000;

    /// <summary>The time that a full copy takes.</summary>
    private static readonly TimeSpan CopyTime = TimeSpan.FromSeconds(20);

    /// <summary>After this much downtime, all objects count as rewritten.</summary>
    private static readonly TimeSpan RewriteTime = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    /// <summary>A longer gap means that the primary was down, so it counts as no more than this.</summary>
    private static readonly TimeSpan MaxStep = TimeSpan.FromSeconds(10);

    private readonly Dictionary<int, double> _missing = [];
    private readonly Dictionary<int, DateTimeOffset> _away = [];

    /// <summary>The OSDs that have had a complete copy since the PG was last clean. Empty until the PG is first active.</summary>
    private readonly HashSet<int> _holders = [];
    private IReadOnlyList<int> _acting = [];
    private readonly DateTimeOffset _start = start;
    private readonly uint _created = created;
    private DateTimeOffset _last = start;
    private PgState _state = PgState.Unknown;
    private ulong _reports;
    private double _reads;
    private double _readKb;
    private double _writes;
    private double _writeKb;
    private double _recovered;
    private uint _mappingEpoch = created;
    private uint _cleanEpoch = created;
    private UTime _changed;
    private UTime _active;
    private UTime _becameActive;
    private UTime _clean;
    private UTime _fullSized;
    private UTime _undegraded;
    private UTime _scrubbed = UTime.From(testClock?.Invoke() ?? start);
    private UTime _deepScrubbed = UTime.From(testClock?.Invoke() ?? start);
    private ScrubKind _requestedScrub;

    public long Bytes => recorded[ObjectStat.Bytes];

    private double Objects => recorded[ObjectStat.Objects];

    private long TotalWrites => recorded[ObjectStat.Writes] + (long)_writes;

    private EVersion LogStart => TotalWrites > MaxLogEntries ? new EVersion((ulong)(TotalWrites - MaxLogEntries), _created) : default;

    /// <summary>The scrub runs before the next report in which the PG is clean.</summary>
    public void RequestScrub(ScrubKind kind) => _requestedScrub = kind > _requestedScrub ? kind : _requestedScrub;

    /// <summary>The statistics that the primary reports now.</summary>
    /// <param name="isHeld">No client has worked since the last report.</param>
    public PgStat Report(PgPlacement placement, PgPool pool, OsdMap map, DateTimeOffset now, bool isHeld = false)
    {
        if (_state.HasFlag(PgState.Active))
        {
            Work(now, isHeld); // Accounts for the time under the previous placement.
        }

        _last = now;
        _reports++;
        var epoch = map.Epoch;
        var stamp = UTime.From(testClock?.Invoke() ?? now);
        if (_holders.Count > 0 && _holders.Count(map.IsUp) < PgEstimates.DataShardsOf(map, pool))
        {
            TransitionTo(PgState.Down, epoch, stamp);
            return Describe(placement, pool, epoch, 0, stamp) with { BlockedBy = [.. _holders.Where(osd => !map.IsUp(osd))] };
        }

        var members = placement.Acting.Where(static osd => osd != CrushMapper.NoDevice).ToList();
        Move(placement.Acting, members, epoch, now);
        var isActive = members.Count >= pool.MinSize;
        var missing = members.Sum(osd => _missing[osd]);
        var degraded = (long)Math.Ceiling((Objects * Math.Max(0, pool.Size - members.Count)) + missing);
        TransitionTo(StateOf(isActive, members.Count < pool.Size, degraded > 0, missing > 0), epoch, stamp);
        if (_state.HasFlag(PgState.Clean))
        {
            _away.Clear(); // Their copies are no longer needed.
            _holders.Clear();
            RunScrub(stamp);
        }

        _holders.UnionWith(members.Where(osd => isActive && _missing[osd] <= 0));
        return Describe(placement, pool, epoch, degraded, stamp);
    }

    private static PgState StateOf(bool isActive, bool isUndersized, bool isDegraded, bool isRecovering) =>
        (isActive ? PgState.Active : PgState.Peered)
        | (isUndersized ? PgState.Undersized : PgState.Unknown)
        | (isDegraded ? PgState.Degraded : PgState.Unknown)
        | (isActive && isRecovering ? PgState.Recovering : PgState.Unknown)
        | (isActive && !isUndersized && !isDegraded ? PgState.Clean : PgState.Unknown);

    private void RunScrub(UTime now)
    {
        _scrubbed = _requestedScrub >= ScrubKind.Shallow ? now : _scrubbed;
        _deepScrubbed = _requestedScrub == ScrubKind.Deep ? now : _deepScrubbed;
        _requestedScrub = ScrubKind.None;
    }

    private void Move(IReadOnlyList<int> acting, List<int> members, uint epoch, DateTimeOffset now)
    {
        if (!acting.SequenceEqual(_acting))
        {
            _acting = acting;
            _mappingEpoch = epoch;
        }

        // At startup, the OSDs come up one at a time, and each already has its copy.
        var isNew = now - _start < Settling || (_missing.Count == 0 && _away.Count == 0);
        foreach (var osd in _missing.Keys.Except(members).ToList())
        {
            _missing.Remove(osd);
            _away.TryAdd(osd, now);
        }

        foreach (var osd in members.Where(osd => !_missing.ContainsKey(osd)))
        {
            var share = isNew ? 0 : _away.Remove(osd, out var since) ? Math.Min(1, (now - since) / RewriteTime) : 1;
            _missing[osd] = Objects * share;
        }
    }

    /// <summary>Advances client I/O, and copies missing data to one OSD at a time.</summary>
    private void Work(DateTimeOffset now, bool isHeld)
    {
        var step = now - _last < MaxStep ? now - _last : MaxStep;
        var seconds = isHeld ? 0 : Math.Max(0, step.TotalSeconds);
        _reads += rate.Reads * seconds;
        _readKb += rate.ReadKb * seconds;
        _writes += rate.Writes * seconds;
        _writeKb += rate.WriteKb * seconds;
        var room = Objects * (step / CopyTime);
        foreach (var osd in _missing.Keys.ToList())
        {
            var copied = Math.Clamp(_missing[osd], 0, Math.Max(0, room));
            _missing[osd] -= copied;
            room -= copied;
            _recovered += copied;
        }
    }

    private void TransitionTo(PgState state, uint epoch, UTime now)
    {
        if (state != _state)
        {
            _changed = now;
            _becameActive = state.HasFlag(PgState.Active) && !_state.HasFlag(PgState.Active) ? now : _becameActive;
            _state = state;
        }

        _active = state.HasFlag(PgState.Active) ? now : _active;
        _fullSized = state.HasFlag(PgState.Undersized) ? _fullSized : now;
        _undegraded = state.HasFlag(PgState.Degraded) ? _undegraded : now;
        if (state.HasFlag(PgState.Clean))
        {
            (_clean, _cleanEpoch) = (now, epoch);
        }
    }

    private PgStat Describe(PgPlacement placement, PgPool pool, uint epoch, long degraded, UTime now) => new()
    {
        Version = new EVersion((ulong)TotalWrites, epoch),
        ReportedSequence = _reports,
        ReportedEpoch = epoch,
        State = _state,
        Created = _created,
        LastEpochClean = _cleanEpoch,
        MappingEpoch = _mappingEpoch,
        LastScrubStamp = _scrubbed,
        LastDeepScrubStamp = _deepScrubbed,
        LastCleanScrubStamp = _scrubbed,
        LogStart = LogStart,
        OndiskLogStart = LogStart,
        LogSize = Math.Min(MaxLogEntries, TotalWrites),
        OndiskLogSize = Math.Min(MaxLogEntries, TotalWrites),
        Up = placement.Up,
        UpPrimary = placement.UpPrimary,
        Acting = placement.Acting,
        ActingPrimary = placement.ActingPrimary,
        LastFresh = now,
        LastUnstale = now,
        LastPeered = now,
        LastChange = _changed,
        LastActive = _active,
        LastBecameActive = _becameActive,
        LastBecamePeered = _becameActive,
        LastClean = _clean,
        LastFullsized = _fullSized,
        LastUndegraded = _undegraded,
        Stats = ObjectStatSum.Of(
            (ObjectStat.Bytes, Bytes),
            (ObjectStat.Objects, recorded[ObjectStat.Objects]),
            (ObjectStat.ObjectCopies, recorded[ObjectStat.Objects] * pool.Size),
            (ObjectStat.ObjectsDegraded, degraded),
            (ObjectStat.ObjectsDirty, recorded[ObjectStat.ObjectsDirty]),
            (ObjectStat.ObjectsOmap, recorded[ObjectStat.ObjectsOmap]),
            (ObjectStat.OmapBytes, recorded[ObjectStat.OmapBytes]),
            (ObjectStat.OmapKeys, recorded[ObjectStat.OmapKeys]),
            (ObjectStat.Reads, recorded[ObjectStat.Reads] + (long)_reads),
            (ObjectStat.ReadKb, recorded[ObjectStat.ReadKb] + (long)_readKb),
            (ObjectStat.Writes, TotalWrites),
            (ObjectStat.WriteKb, recorded[ObjectStat.WriteKb] + (long)_writeKb),
            (ObjectStat.ObjectsRecovered, (long)_recovered),
            (ObjectStat.BytesRecovered, Objects > 0 ? (long)(_recovered * Bytes / Objects) : 0)),
    };
}
