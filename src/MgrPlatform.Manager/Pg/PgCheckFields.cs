using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>
/// The fields that each tick or epoch checks in every PG. They are copied into one array per pool, because reading them from the PGs'
/// statistics costs two cache misses per PG. They rarely change, so most snapshots share the array.
/// </summary>
public readonly record struct PgCheckFields(
    PgState State, UTime LastScrubStamp, UTime LastDeepScrubStamp, uint SnapTrimQueueLength, int ActingPrimary)
{
    public static PgCheckFields Of(PgStat stat) =>
        new(stat.State, stat.LastScrubStamp, stat.LastDeepScrubStamp, stat.SnapTrimQueueLength, stat.ActingPrimary);
}
