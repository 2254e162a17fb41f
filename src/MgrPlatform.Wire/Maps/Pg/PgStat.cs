using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>What the primary OSD tells of a placement group.</summary>
public sealed partial record PgStat : IWireType<PgStat>
{
    public const byte PacificVersion = 26;
    public const byte ScrubScheduleVersion = 27;
    public const byte SnapTrimVersion = 28;
    public const byte ReefVersion = 29;
    public const byte TentacleVersion = 30;
    private const byte OldestReader = 22;

    private readonly LastingPart _lasting = LastingPart.None;

    public PgStat()
    {
    }

    public PgStat(LastingPart lasting, in PgCounters counters)
    {
        _lasting = lasting;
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

    public LastingPart Lasting => _lasting;

    public byte StructVersion { get => _lasting.StructVersion; init => _lasting = _lasting with { StructVersion = value }; }

    public EVersion Version { get; init; }

    public ulong ReportedSequence { get; init; }

    public uint ReportedEpoch { get; init; }

    public PgState State { get => _lasting.State; init => _lasting = _lasting with { State = value }; }

    public EVersion LogStart { get; init; }

    public EVersion OndiskLogStart { get; init; }

    public uint Created { get => _lasting.Created; init => _lasting = _lasting with { Created = value }; }

    public uint LastEpochClean { get => _lasting.LastEpochClean; init => _lasting = _lasting with { LastEpochClean = value }; }

    public PgId Parent { get => _lasting.Parent; init => _lasting = _lasting with { Parent = value }; }

    public uint ParentSplitBits { get => _lasting.ParentSplitBits; init => _lasting = _lasting with { ParentSplitBits = value }; }

    public EVersion LastScrub { get => _lasting.LastScrub; init => _lasting = _lasting with { LastScrub = value }; }

    public UTime LastScrubStamp { get => _lasting.LastScrubStamp; init => _lasting = _lasting with { LastScrubStamp = value }; }

    public ObjectStatSum Stats { get; init; } = ObjectStatSum.Zero;

    public long LogSize { get; init; }

    public long OndiskLogSize { get; init; }

    /// <summary>OSDs by CRUSH; 2147483647 stands for none.</summary>
    public IReadOnlyList<int> Up { get => _lasting.Up; init => _lasting = _lasting with { Up = value }; }

    /// <summary>OSDs that serve.</summary>
    public IReadOnlyList<int> Acting { get => _lasting.Acting; init => _lasting = _lasting with { Acting = value }; }

    public UTime LastFresh { get; init; }

    public UTime LastChange { get => _lasting.LastChange; init => _lasting = _lasting with { LastChange = value }; }

    public UTime LastActive { get; init; }

    public UTime LastClean { get; init; }

    public UTime LastUnstale { get; init; }

    public uint MappingEpoch { get => _lasting.MappingEpoch; init => _lasting = _lasting with { MappingEpoch = value }; }

    public EVersion LastDeepScrub { get => _lasting.LastDeepScrub; init => _lasting = _lasting with { LastDeepScrub = value }; }

    public UTime LastDeepScrubStamp { get => _lasting.LastDeepScrubStamp; init => _lasting = _lasting with { LastDeepScrubStamp = value }; }

    public bool StatsInvalid { get => _lasting.StatsInvalid; init => _lasting = _lasting with { StatsInvalid = value }; }

    public UTime LastCleanScrubStamp
    {
        get => _lasting.LastCleanScrubStamp;
        init => _lasting = _lasting with { LastCleanScrubStamp = value };
    }

    public UTime LastBecameActive { get => _lasting.LastBecameActive; init => _lasting = _lasting with { LastBecameActive = value }; }

    public bool DirtyStatsInvalid { get => _lasting.DirtyStatsInvalid; init => _lasting = _lasting with { DirtyStatsInvalid = value }; }

    public int UpPrimary { get => _lasting.UpPrimary; init => _lasting = _lasting with { UpPrimary = value }; }

    public int ActingPrimary { get => _lasting.ActingPrimary; init => _lasting = _lasting with { ActingPrimary = value }; }

    public bool OmapStatsInvalid { get => _lasting.OmapStatsInvalid; init => _lasting = _lasting with { OmapStatsInvalid = value }; }

    public bool HitsetStatsInvalid { get => _lasting.HitsetStatsInvalid; init => _lasting = _lasting with { HitsetStatsInvalid = value }; }

    public IReadOnlyList<int> BlockedBy { get => _lasting.BlockedBy; init => _lasting = _lasting with { BlockedBy = value }; }

    public UTime LastUndegraded { get; init; }

    public UTime LastFullsized { get; init; }

    public bool HitsetBytesStatsInvalid
    {
        get => _lasting.HitsetBytesStatsInvalid;
        init => _lasting = _lasting with { HitsetBytesStatsInvalid = value };
    }

    public UTime LastPeered { get; init; }

    public UTime LastBecamePeered { get => _lasting.LastBecamePeered; init => _lasting = _lasting with { LastBecamePeered = value }; }

    public bool PinStatsInvalid { get => _lasting.PinStatsInvalid; init => _lasting = _lasting with { PinStatsInvalid = value }; }

    public uint SnapTrimQueueLength
    {
        get => _lasting.SnapTrimQueueLength;
        init => _lasting = _lasting with { SnapTrimQueueLength = value };
    }

    public IReadOnlyList<SnapInterval> PurgedSnaps
    {
        get => _lasting.PurgedSnaps;
        init => _lasting = _lasting with { PurgedSnaps = value };
    }

    public bool ManifestStatsInvalid
    {
        get => _lasting.ManifestStatsInvalid;
        init => _lasting = _lasting with { ManifestStatsInvalid = value };
    }

    public IReadOnlyList<PgShard> AvailableNoMissing
    {
        get => _lasting.AvailableNoMissing;
        init => _lasting = _lasting with { AvailableNoMissing = value };
    }

    public IReadOnlyList<PgLocation> ObjectLocations
    {
        get => _lasting.ObjectLocations;
        init => _lasting = _lasting with { ObjectLocations = value };
    }

    public int LastScrubDuration { get => _lasting.LastScrubDuration; init => _lasting = _lasting with { LastScrubDuration = value }; }

    public ScrubSchedule Schedule { get => _lasting.Schedule; init => _lasting = _lasting with { Schedule = value }; }

    public long ObjectsScrubbed { get => _lasting.ObjectsScrubbed; init => _lasting = _lasting with { ObjectsScrubbed = value }; }

    public double ScrubDuration { get => _lasting.ScrubDuration; init => _lasting = _lasting with { ScrubDuration = value }; }

    public long ObjectsTrimmed { get => _lasting.ObjectsTrimmed; init => _lasting = _lasting with { ObjectsTrimmed = value }; }

    public double SnapTrimDuration { get => _lasting.SnapTrimDuration; init => _lasting = _lasting with { SnapTrimDuration = value }; }

    public long LogDupsSize { get; init; }

    public ushort OsdToRespond { get => _lasting.OsdToRespond; init => _lasting = _lasting with { OsdToRespond = value }; }

    public byte ReservationOrdinal { get => _lasting.ReservationOrdinal; init => _lasting = _lasting with { ReservationOrdinal = value }; }

    public byte ReservationCount { get => _lasting.ReservationCount; init => _lasting = _lasting with { ReservationCount = value }; }

    public static PgStat Decode(ref WireReader reader)
    {
        var lasting = new LastingPart();
        var counters = default(PgCounters);
        PgStatDecoder.Read(ref reader, LastingPart.None, lasting, ref counters);
        return new PgStat(lasting, counters);
    }

    /// <summary>Everything that is not in <see cref="Lasting"/>.</summary>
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

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(StructVersion, OldestReader);
        writer.Write(Version);
        writer.WriteUInt64(ReportedSequence);
        writer.WriteUInt32(ReportedEpoch);
        writer.WriteUInt32((uint)State);
        writer.Write(LogStart);
        writer.Write(OndiskLogStart);
        writer.WriteUInt32(Created);
        writer.WriteUInt32(LastEpochClean);
        writer.Write(Parent);
        writer.WriteUInt32(ParentSplitBits);
        writer.Write(LastScrub);
        writer.Write(LastScrubStamp);
        Stats.EncodeCollection(writer);
        writer.WriteInt64(LogSize);
        writer.WriteInt64(OndiskLogSize);
        writer.WriteList(Up, Codecs.Int32);
        writer.WriteList(Acting, Codecs.Int32);
        writer.Write(LastFresh);
        writer.Write(LastChange);
        writer.Write(LastActive);
        writer.Write(LastClean);
        writer.Write(LastUnstale);
        writer.WriteUInt32(MappingEpoch);
        writer.Write(LastDeepScrub);
        writer.Write(LastDeepScrubStamp);
        writer.WriteBool(StatsInvalid);
        writer.Write(LastCleanScrubStamp);
        writer.Write(LastBecameActive);
        writer.WriteBool(DirtyStatsInvalid);
        writer.WriteInt32(UpPrimary);
        writer.WriteInt32(ActingPrimary);
        writer.WriteBool(OmapStatsInvalid);
        writer.WriteBool(HitsetStatsInvalid);
        writer.WriteList(BlockedBy, Codecs.Int32);
        writer.Write(LastUndegraded);
        writer.Write(LastFullsized);
        writer.WriteBool(HitsetBytesStatsInvalid);
        writer.Write(LastPeered);
        writer.Write(LastBecamePeered);
        writer.WriteBool(PinStatsInvalid);
        writer.WriteUInt32(SnapTrimQueueLength);
        EncodeTail(writer);
        writer.EndStruct(scope);
    }

    private void EncodeTail(WireWriter writer)
    {
        writer.WriteUInt32((uint)((ulong)State >> 32));
        writer.WriteList(PurgedSnaps);
        writer.WriteBool(ManifestStatsInvalid);
        writer.WriteList(AvailableNoMissing);
        writer.WriteList(ObjectLocations);
        if (StructVersion >= ScrubScheduleVersion)
        {
            writer.WriteInt32(LastScrubDuration);
            writer.Write(Schedule);
            writer.WriteInt64(ObjectsScrubbed);
        }

        if (StructVersion >= SnapTrimVersion)
        {
            writer.WriteDouble(ScrubDuration);
            writer.WriteInt64(ObjectsTrimmed);
            writer.WriteDouble(SnapTrimDuration);
        }

        if (StructVersion >= ReefVersion)
        {
            writer.WriteInt64(LogDupsSize);
        }

        if (StructVersion >= TentacleVersion)
        {
            writer.WriteUInt16(OsdToRespond);
            writer.WriteByte(ReservationOrdinal);
            writer.WriteByte(ReservationCount);
        }
    }
}
