using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>
/// The part of a <see cref="PgStat"/> that stays the same until the PG moves, changes state or is scrubbed. Reports and snapshots share one
/// instance, so only the code that has just created it may set its properties.
/// </summary>
public sealed record PgInfo
{
    internal static readonly PgInfo None = new();

    public byte StructVersion { get; internal set; } = PgStat.PacificVersion;

    public PgState State { get; internal set; }

    public IReadOnlyList<int> Up { get; internal set; } = [];

    public IReadOnlyList<int> Acting { get; internal set; } = [];

    public IReadOnlyList<int> BlockedBy { get; internal set; } = [];

    public IReadOnlyList<SnapInterval> PurgedSnaps { get; internal set; } = [];

    public IReadOnlyList<PgShard> AvailableNoMissing { get; internal set; } = [];

    public IReadOnlyList<PgLocation> ObjectLocations { get; internal set; } = [];

    public uint Created { get; internal set; }

    public uint LastEpochClean { get; internal set; }

    public PgId Parent { get; internal set; }

    public uint ParentSplitBits { get; internal set; }

    public EVersion LastScrub { get; internal set; }

    public UTime LastScrubStamp { get; internal set; }

    public UTime LastChange { get; internal set; }

    public uint MappingEpoch { get; internal set; }

    public EVersion LastDeepScrub { get; internal set; }

    public UTime LastDeepScrubStamp { get; internal set; }

    public bool StatsInvalid { get; internal set; }

    public UTime LastCleanScrubStamp { get; internal set; }

    public UTime LastBecameActive { get; internal set; }

    public bool DirtyStatsInvalid { get; internal set; }

    public int UpPrimary { get; internal set; } = -1;

    public int ActingPrimary { get; internal set; } = -1;

    public bool OmapStatsInvalid { get; internal set; }

    public bool HitsetStatsInvalid { get; internal set; }

    public bool HitsetBytesStatsInvalid { get; internal set; }

    public UTime LastBecamePeered { get; internal set; }

    public bool PinStatsInvalid { get; internal set; }

    public uint SnapTrimQueueLength { get; internal set; }

    public bool ManifestStatsInvalid { get; internal set; }

    public int LastScrubDuration { get; internal set; }

    public ScrubSchedule Schedule { get; internal set; } = ScrubSchedule.Unknown;

    public long ObjectsScrubbed { get; internal set; }

    public double ScrubDuration { get; internal set; }

    public long ObjectsTrimmed { get; internal set; }

    public double SnapTrimDuration { get; internal set; }

    public ushort OsdToRespond { get; internal set; }

    public byte ReservationOrdinal { get; internal set; }

    public byte ReservationCount { get; internal set; }
}
