using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement;

/// <summary>
/// Splits the raw usage that one OSD reports into its shards, fixed usage such as a DB device, and data that is only there for a while:
/// undeleted PGs and partial copies. <see cref="ClusterUsage"/> fills in the sums.
/// </summary>
/// <param name="stat">Null if the OSD has not reported its size.</param>
internal sealed class OsdAccount(OsdStat? stat, bool isUp)
{
    public long? Size => (long?)stat?.Statfs.Total;

    public long? Used => (long?)stat?.Statfs.UsedRaw;

    public int HeldPgs { get; set; }

    public int IncomingPgs { get; set; }

    /// <summary>The shards that it holds, with omap.</summary>
    public long HeldBytes { get; set; }

    /// <summary>The shards that it holds, without omap, which an object store does not count as allocated.</summary>
    public long HeldData { get; set; }

    /// <summary>The part of <see cref="HeldData"/> that may be missing, because log-based recovery runs within the acting set.</summary>
    public long RecoveringData { get; set; }

    public long IncomingData { get; set; }

    /// <summary>The largest shard of the cluster, which bounds the size of an undeleted PG.</summary>
    public long LargestShard { get; set; }

    public bool HoldsUnknownSizes { get; set; }

    /// <summary>The PGs that count against its limit now or as soon as they have peered.</summary>
    public int PgCount => HeldPgs + IncomingPgs + UndeletedPgs;

    /// <summary>An OSD counts a PG until it has deleted the last object. The count of one that is down is out of date.</summary>
    public int UndeletedPgs => isUp && stat is not null ? Math.Max(0, (int)stat.PgCount - HeldPgs - IncomingPgs) : 0;

    /// <summary>Whether everything that it has allocated belongs to the shards that it holds.</summary>
    public bool IsSettled => isUp && UndeletedPgs == 0 && IncomingPgs == 0;

    /// <summary>The usage that stays when all shards have left. Errors in the shards' sizes can make it negative.</summary>
    public long? Remainder => Used - Transient - HeldBytes;

    public long? Fixed => CanSplit && Remainder is { } bytes ? Math.Max(0, bytes) : null;

    public long? Undeleted => CanSplit ? Math.Clamp(Transient, 0, UndeletedPgs * LargestShard) : null;

    /// <summary>BlueStore reports its data separately. With other stores, all usage may be data.</summary>
    private bool ReportsData => stat is { PerPoolOsdCount: > 0 } or { Statfs.Allocated: > 0 };

    private bool CanSplit => stat is not null && !HoldsUnknownSizes && (ReportsData || UndeletedPgs + IncomingPgs == 0);

    // The PG counts bound it. Otherwise an OSD with a larger allocation unit than its peers would seem to have undeleted PGs.
    private long Transient
    {
        get
        {
            if (stat is null || HoldsUnknownSizes || !isUp)
            {
                return 0;
            }

            // Without a figure for data, a partial copy looks like fixed usage. Assuming none errs towards a fuller OSD.
            var data = ReportsData ? stat.Statfs.Allocated : (long)stat.Statfs.UsedRaw;
            var partialCopies = ReportsData ? IncomingData : 0;
            return Math.Clamp(data - HeldData, -RecoveringData, partialCopies + (UndeletedPgs * LargestShard));
        }
    }
}
