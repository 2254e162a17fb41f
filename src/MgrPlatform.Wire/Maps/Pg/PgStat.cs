using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>The statistics that a primary OSD reports for a PG (Ceph's <c>pg_stat_t</c>).</summary>
public sealed partial record PgStat : IWireType<PgStat>
{
    public const byte PacificVersion = 26;
    public const byte ScrubScheduleVersion = 27;
    public const byte SnapTrimVersion = 28;
    public const byte ReefVersion = 29;
    public const byte TentacleVersion = 30;

    private readonly PgInfo _info = PgInfo.None;

    public PgStat()
    {
    }

    public PgStat(PgInfo info, in PgCounters counters)
    {
        _info = info;
        Stats = ObjectStatSum.From(counters);
        Version = counters.Version;
        LogStart = counters.LogStart;
        OndiskLogStart = counters.OndiskLogStart;
        ReportedSequence = counters.ReportedSequence;
        ReportedEpoch = counters.ReportedEpoch;
        LogSize = counters.LogSize;
        OndiskLogSize = counters.OndiskLogSize;
        LogDupsSize = counters.LogDupsSize;
        LastFresh = counters.LastFresh;
        LastActive = counters.LastActive;
        LastClean = counters.LastClean;
        LastUnstale = counters.LastUnstale;
        LastUndegraded = counters.LastUndegraded;
        LastFullsized = counters.LastFullsized;
        LastPeered = counters.LastPeered;
    }

    public static int MinimumSize => 6;

    public PgInfo Info => _info;

    public byte StructVersion { get => _info.StructVersion; init => _info = _info with { StructVersion = value }; }

    public EVersion Version { get; init; }

    public ulong ReportedSequence { get; init; }

    public uint ReportedEpoch { get; init; }

    public PgState State { get => _info.State; init => _info = _info with { State = value }; }

    public EVersion LogStart { get; init; }

    public EVersion OndiskLogStart { get; init; }

    public uint Created { get => _info.Created; init => _info = _info with { Created = value }; }

    public uint LastEpochClean { get => _info.LastEpochClean; init => _info = _info with { LastEpochClean = value }; }

    public PgId Parent { get => _info.Parent; init => _info = _info with { Parent = value }; }

    public uint ParentSplitBits { get => _info.ParentSplitBits; init => _info = _info with { ParentSplitBits = value }; }

    public EVersion LastScrub { get => _info.LastScrub; init => _info = _info with { LastScrub = value }; }

    public UTime LastScrubStamp { get => _info.LastScrubStamp; init => _info = _info with { LastScrubStamp = value }; }

    public ObjectStatSum Stats { get; init; } = ObjectStatSum.Zero;

    public long LogSize { get; init; }

    public long OndiskLogSize { get; init; }

    /// <summary>The up set. A position without an OSD is 2147483647.</summary>
    public IReadOnlyList<int> Up { get => _info.Up; init => _info = _info with { Up = value }; }

    /// <summary>The acting set.</summary>
    public IReadOnlyList<int> Acting { get => _info.Acting; init => _info = _info with { Acting = value }; }

    public UTime LastFresh { get; init; }

    public UTime LastChange { get => _info.LastChange; init => _info = _info with { LastChange = value }; }

    public UTime LastActive { get; init; }

    public UTime LastClean { get; init; }

    public UTime LastUnstale { get; init; }

    public uint MappingEpoch { get => _info.MappingEpoch; init => _info = _info with { MappingEpoch = value }; }

    public EVersion LastDeepScrub { get => _info.LastDeepScrub; init => _info = _info with { LastDeepScrub = value }; }

    public UTime LastDeepScrubStamp { get => _info.LastDeepScrubStamp; init => _info = _info with { LastDeepScrubStamp = value }; }

    public bool StatsInvalid { get => _info.StatsInvalid; init => _info = _info with { StatsInvalid = value }; }

    public UTime LastCleanScrubStamp
    {
        get => _info.LastCleanScrubStamp;
        init => _info = _info with { LastCleanScrubStamp = value };
    }

    public UTime LastBecameActive { get => _info.LastBecameActive; init => _info = _info with { LastBecameActive = value }; }

    public bool DirtyStatsInvalid { get => _info.DirtyStatsInvalid; init => _info = _info with { DirtyStatsInvalid = value }; }

    public int UpPrimary { get => _info.UpPrimary; init => _info = _info with { UpPrimary = value }; }

    public int ActingPrimary { get => _info.ActingPrimary; init => _info = _info with { ActingPrimary = value }; }

    public bool OmapStatsInvalid { get => _info.OmapStatsInvalid; init => _info = _info with { OmapStatsInvalid = value }; }

    public bool HitsetStatsInvalid { get => _info.HitsetStatsInvalid; init => _info = _info with { HitsetStatsInvalid = value }; }

    public IReadOnlyList<int> BlockedBy { get => _info.BlockedBy; init => _info = _info with { BlockedBy = value }; }

    public UTime LastUndegraded { get; init; }

    public UTime LastFullsized { get; init; }

    public bool HitsetBytesStatsInvalid
    {
        get => _info.HitsetBytesStatsInvalid;
        init => _info = _info with { HitsetBytesStatsInvalid = value };
    }

    public UTime LastPeered { get; init; }

    public UTime LastBecamePeered { get => _info.LastBecamePeered; init => _info = _info with { LastBecamePeered = value }; }

    public bool PinStatsInvalid { get => _info.PinStatsInvalid; init => _info = _info with { PinStatsInvalid = value }; }

    public uint SnapTrimQueueLength
    {
        get => _info.SnapTrimQueueLength;
        init => _info = _info with { SnapTrimQueueLength = value };
    }

    public IReadOnlyList<SnapInterval> PurgedSnaps
    {
        get => _info.PurgedSnaps;
        init => _info = _info with { PurgedSnaps = value };
    }

    public bool ManifestStatsInvalid
    {
        get => _info.ManifestStatsInvalid;
        init => _info = _info with { ManifestStatsInvalid = value };
    }

    public IReadOnlyList<PgShard> AvailableNoMissing
    {
        get => _info.AvailableNoMissing;
        init => _info = _info with { AvailableNoMissing = value };
    }

    public IReadOnlyList<PgLocation> ObjectLocations
    {
        get => _info.ObjectLocations;
        init => _info = _info with { ObjectLocations = value };
    }

    public int LastScrubDuration { get => _info.LastScrubDuration; init => _info = _info with { LastScrubDuration = value }; }

    public ScrubSchedule Schedule { get => _info.Schedule; init => _info = _info with { Schedule = value }; }

    public long ObjectsScrubbed { get => _info.ObjectsScrubbed; init => _info = _info with { ObjectsScrubbed = value }; }

    public double ScrubDuration { get => _info.ScrubDuration; init => _info = _info with { ScrubDuration = value }; }

    public long ObjectsTrimmed { get => _info.ObjectsTrimmed; init => _info = _info with { ObjectsTrimmed = value }; }

    public double SnapTrimDuration { get => _info.SnapTrimDuration; init => _info = _info with { SnapTrimDuration = value }; }

    public long LogDupsSize { get; init; }

    public ushort OsdToRespond { get => _info.OsdToRespond; init => _info = _info with { OsdToRespond = value }; }

    public byte ReservationOrdinal { get => _info.ReservationOrdinal; init => _info = _info with { ReservationOrdinal = value }; }

    public byte ReservationCount { get => _info.ReservationCount; init => _info = _info with { ReservationCount = value }; }

    public static PgStat Decode(ref WireReader reader)
    {
        var counters = default(PgCounters);
        var infoBytes = new WireWriter(capacity: PgStatDecoder.UsualInfoLength);
        PgStatDecoder.ReadCounters(ref reader, ref counters, infoBytes);
        return new PgStat(PgStatDecoder.ReadInfo(infoBytes.Written, PgInfo.None), counters);
    }

    /// <summary>Everything that is not in <see cref="Info"/>.</summary>
    public PgCounters ToCounters()
    {
        var counters = new PgCounters
        {
            Version = Version,
            LogStart = LogStart,
            OndiskLogStart = OndiskLogStart,
            ReportedSequence = ReportedSequence,
            ReportedEpoch = ReportedEpoch,
            LogSize = LogSize,
            OndiskLogSize = OndiskLogSize,
            LogDupsSize = LogDupsSize,
            LastFresh = LastFresh,
            LastActive = LastActive,
            LastClean = LastClean,
            LastUnstale = LastUnstale,
            LastUndegraded = LastUndegraded,
            LastFullsized = LastFullsized,
            LastPeered = LastPeered,
        };
        Stats.AddTo(counters);
        return counters;
    }

    public void Encode(WireWriter writer) => PgStatEncoder.Write(writer, _info, ToCounters());
}
