using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>
/// What is the same in one report of a group after the other, until it moves, is scrubbed or fails. Many reports share one, so it is
/// written to only by who has just made it.
/// </summary>
internal sealed record LastingPart
{
    public static readonly LastingPart None = new();

    public uint Created { get; set; }

    public uint LastEpochClean { get; set; }

    public PgId Parent { get; set; }

    public uint ParentSplitBits { get; set; }

    public EVersion LastScrub { get; set; }

    public UTime LastScrubStamp { get; set; }

    public UTime LastChange { get; set; }

    public uint MappingEpoch { get; set; }

    public EVersion LastDeepScrub { get; set; }

    public UTime LastDeepScrubStamp { get; set; }

    public bool StatsInvalid { get; set; }

    public UTime LastCleanScrubStamp { get; set; }

    public UTime LastBecameActive { get; set; }

    public bool DirtyStatsInvalid { get; set; }

    public int UpPrimary { get; set; } = -1;

    public int ActingPrimary { get; set; } = -1;

    public bool OmapStatsInvalid { get; set; }

    public bool HitsetStatsInvalid { get; set; }

    public bool HitsetBytesStatsInvalid { get; set; }

    public UTime LastBecamePeered { get; set; }

    public bool PinStatsInvalid { get; set; }

    public uint SnapTrimQueueLength { get; set; }

    public bool ManifestStatsInvalid { get; set; }

    public int LastScrubDuration { get; set; }

    public ScrubSchedule Schedule { get; set; } = ScrubSchedule.Unknown;

    public long ObjectsScrubbed { get; set; }

    public double ScrubDuration { get; set; }

    public long ObjectsTrimmed { get; set; }

    public double SnapTrimDuration { get; set; }

    public long LogDupsSize { get; set; }

    public ushort OsdToRespond { get; set; }

    public byte ReservationOrdinal { get; set; }

    public byte ReservationCount { get; set; }
}
