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

    private IReadOnlyList<int> _up = [];
    private IReadOnlyList<int> _acting = [];
    private ObjectStatSum _stats = ObjectStatSum.Zero;
    private LastingPart _lasting = LastingPart.None;

    public PgStat()
    {
    }

    // In the order of the bytes.
    private PgStat(ref WireReader reader, byte version)
    {
        StructVersion = Math.Min(version, TentacleVersion);
        _lasting = new LastingPart();
        Version = reader.Read<EVersion>();
        ReportedSequence = reader.ReadUInt64();
        ReportedEpoch = reader.ReadUInt32();
        ulong lowState = reader.ReadUInt32(); // The upper half comes below.
        LogStart = reader.Read<EVersion>();
        OndiskLogStart = reader.Read<EVersion>();
        _lasting.Created = reader.ReadUInt32();
        _lasting.LastEpochClean = reader.ReadUInt32();
        _lasting.Parent = reader.Read<PgId>();
        _lasting.ParentSplitBits = reader.ReadUInt32();
        _lasting.LastScrub = reader.Read<EVersion>();
        _lasting.LastScrubStamp = reader.Read<UTime>();
        _stats = ObjectStatSum.DecodeCollection(ref reader);
        LogSize = reader.ReadInt64();
        OndiskLogSize = reader.ReadInt64();
        var up = reader.ReadList(Codecs.Int32);
        _up = up;
        _acting = ReadOrReuse(ref reader, up);
        LastFresh = reader.Read<UTime>();
        _lasting.LastChange = reader.Read<UTime>();
        LastActive = reader.Read<UTime>();
        LastClean = reader.Read<UTime>();
        LastUnstale = reader.Read<UTime>();
        _lasting.MappingEpoch = reader.ReadUInt32();
        _lasting.LastDeepScrub = reader.Read<EVersion>();
        _lasting.LastDeepScrubStamp = reader.Read<UTime>();
        _lasting.StatsInvalid = reader.ReadBool();
        _lasting.LastCleanScrubStamp = reader.Read<UTime>();
        _lasting.LastBecameActive = reader.Read<UTime>();
        _lasting.DirtyStatsInvalid = reader.ReadBool();
        _lasting.UpPrimary = reader.ReadInt32();
        _lasting.ActingPrimary = reader.ReadInt32();
        _lasting.OmapStatsInvalid = reader.ReadBool();
        _lasting.HitsetStatsInvalid = reader.ReadBool();
        BlockedBy = reader.ReadList(Codecs.Int32);
        LastUndegraded = reader.Read<UTime>();
        LastFullsized = reader.Read<UTime>();
        _lasting.HitsetBytesStatsInvalid = reader.ReadBool();
        LastPeered = reader.Read<UTime>();
        _lasting.LastBecamePeered = reader.Read<UTime>();
        _lasting.PinStatsInvalid = reader.ReadBool();
        _lasting.SnapTrimQueueLength = reader.ReadUInt32();
        State = (PgState)(lowState | ((ulong)reader.ReadUInt32() << 32));
        PurgedSnaps = reader.ReadList<SnapInterval>();
        _lasting.ManifestStatsInvalid = reader.ReadBool();
        AvailableNoMissing = reader.ReadList<PgShard>();
        ObjectLocations = reader.ReadList<PgLocation>();
        if (version >= ScrubScheduleVersion)
        {
            _lasting.LastScrubDuration = reader.ReadInt32();
            _lasting.Schedule = reader.Read<ScrubSchedule>();
            _lasting.ObjectsScrubbed = reader.ReadInt64();
        }

        if (version >= SnapTrimVersion)
        {
            _lasting.ScrubDuration = reader.ReadDouble();
            _lasting.ObjectsTrimmed = reader.ReadInt64();
            _lasting.SnapTrimDuration = reader.ReadDouble();
        }

        if (version >= ReefVersion)
        {
            _lasting.LogDupsSize = reader.ReadInt64();
        }

        if (version >= TentacleVersion)
        {
            _lasting.OsdToRespond = reader.ReadUInt16();
            _lasting.ReservationOrdinal = reader.ReadByte();
            _lasting.ReservationCount = reader.ReadByte();
        }
    }

    public static int MinimumSize => 6;

    public byte StructVersion { get; init; } = PacificVersion;

    public EVersion Version { get; init; }

    public ulong ReportedSequence { get; init; }

    public uint ReportedEpoch { get; init; }

    public PgState State { get; init; }

    public EVersion LogStart { get; init; }

    public EVersion OndiskLogStart { get; init; }

    public uint Created { get => _lasting.Created; init => _lasting = _lasting with { Created = value }; }

    public uint LastEpochClean { get => _lasting.LastEpochClean; init => _lasting = _lasting with { LastEpochClean = value }; }

    public PgId Parent { get => _lasting.Parent; init => _lasting = _lasting with { Parent = value }; }

    public uint ParentSplitBits { get => _lasting.ParentSplitBits; init => _lasting = _lasting with { ParentSplitBits = value }; }

    public EVersion LastScrub { get => _lasting.LastScrub; init => _lasting = _lasting with { LastScrub = value }; }

    public UTime LastScrubStamp { get => _lasting.LastScrubStamp; init => _lasting = _lasting with { LastScrubStamp = value }; }

    public ObjectStatSum Stats { get => _stats; init => _stats = value; }

    public long LogSize { get; init; }

    public long OndiskLogSize { get; init; }

    /// <summary>OSDs by CRUSH; 2147483647 stands for none.</summary>
    public IReadOnlyList<int> Up { get => _up; init => _up = value; }

    /// <summary>OSDs that serve.</summary>
    public IReadOnlyList<int> Acting { get => _acting; init => _acting = value; }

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

    public IReadOnlyList<int> BlockedBy { get; init; } = [];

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

    public IReadOnlyList<SnapInterval> PurgedSnaps { get; init; } = [];

    public bool ManifestStatsInvalid
    {
        get => _lasting.ManifestStatsInvalid;
        init => _lasting = _lasting with { ManifestStatsInvalid = value };
    }

    public IReadOnlyList<PgShard> AvailableNoMissing { get; init; } = [];

    public IReadOnlyList<PgLocation> ObjectLocations { get; init; } = [];

    public int LastScrubDuration { get => _lasting.LastScrubDuration; init => _lasting = _lasting with { LastScrubDuration = value }; }

    public ScrubSchedule Schedule { get => _lasting.Schedule; init => _lasting = _lasting with { Schedule = value }; }

    public long ObjectsScrubbed { get => _lasting.ObjectsScrubbed; init => _lasting = _lasting with { ObjectsScrubbed = value }; }

    public double ScrubDuration { get => _lasting.ScrubDuration; init => _lasting = _lasting with { ScrubDuration = value }; }

    public long ObjectsTrimmed { get => _lasting.ObjectsTrimmed; init => _lasting = _lasting with { ObjectsTrimmed = value }; }

    public double SnapTrimDuration { get => _lasting.SnapTrimDuration; init => _lasting = _lasting with { SnapTrimDuration = value }; }

    public long LogDupsSize { get => _lasting.LogDupsSize; init => _lasting = _lasting with { LogDupsSize = value }; }

    public ushort OsdToRespond { get => _lasting.OsdToRespond; init => _lasting = _lasting with { OsdToRespond = value }; }

    public byte ReservationOrdinal { get => _lasting.ReservationOrdinal; init => _lasting = _lasting with { ReservationOrdinal = value }; }

    public byte ReservationCount { get => _lasting.ReservationCount; init => _lasting = _lasting with { ReservationCount = value }; }

    public static PgStat Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(PacificVersion, TentacleVersion);
        var stat = new PgStat(ref reader, scope.Version);
        reader.EndStruct(scope);
        return stat;
    }

    /// <summary>
    /// Takes from an earlier report of the group what has not changed since, so that it is in memory once: a group is reported for years,
    /// and most of what is said of it stays.
    /// </summary>
    public void Share(PgStat earlier)
    {
        var isInPlace = ReferenceEquals(_up, _acting) && ReferenceEquals(earlier._up, earlier._acting);
        _up = Same(earlier._up, _up);
        _acting = isInPlace ? _up : Same(earlier._acting, _acting);
        _lasting = _lasting == earlier._lasting ? earlier._lasting : _lasting;
        _stats = _stats == earlier._stats ? earlier._stats : _stats;
    }

    private static IReadOnlyList<int> Same(IReadOnlyList<int> earlier, IReadOnlyList<int> now) =>
        earlier.SequenceEqual(now) ? earlier : now;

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

    /// <summary>The same list twice while all is well; there are thousands of groups, and more in their reports each second.</summary>
    private static int[] ReadOrReuse(ref WireReader reader, int[] known)
    {
        var ahead = reader;
        if (ahead.ReadCount(sizeof(int)) != known.Length)
        {
            return reader.ReadList(Codecs.Int32);
        }

        foreach (var item in known)
        {
            if (ahead.ReadInt32() != item)
            {
                return reader.ReadList(Codecs.Int32);
            }
        }

        reader = ahead;
        return known;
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
