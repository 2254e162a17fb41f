using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>The totals that <c>rebalance plan</c> and the console page share. They are null while statistics are missing.</summary>
/// <param name="FullestAfterwards">Among the OSDs that can take data, so not those that are down or drained.</param>
/// <param name="ToMove">The bytes of the moves that have not started.</param>
/// <param name="Moving">The bytes of the backfill in progress, whatever started it.</param>
/// <param name="UsableNow">The usable bytes by the usage that the OSDs report.</param>
/// <param name="Gain">What the backfill in progress and the other moves add to it.</param>
internal sealed record PlanSummary(double? FullestNow, double? FullestAfterwards, long? ToMove, long? Moving, long? UsableNow, long? Gain)
{
    public static PlanSummary Of(PlacementModel model, IReadOnlyList<SpaceEstimate> space, long bytesToMove)
    {
        if (!model.IsComplete)
        {
            return new PlanSummary(null, null, null, null, null, null);
        }

        var usable = TotalUsable([.. space.Select(static estimate => estimate.Reported)]);
        var after = space.Select(static estimate => estimate.After).ToList();
        return new PlanSummary(
            model.Osds.Values.Where(static osd => osd.IsIn && osd.Size > 0).Max(static osd => (double?)osd.Used / osd.Size),
            after.Contains(null) ? null : after.Max(static level => level?.Fullest),
            bytesToMove,
            model.Pgs.Where(static pg => pg.IsMoving).Sum(static pg => pg.ShardBytes * pg.PendingTransfers().Length),
            usable,
            TotalUsable(after) - usable);
    }

    // Pools that are too small to extrapolate are left out, but an OSD of unknown usage makes the total unknown.
    private static long? TotalUsable(List<SpaceLevel?> levels) =>
        levels.Contains(null) || levels.TrueForAll(static level => level!.UsableBytes is null)
            ? null
            : levels.Sum(static level => level!.UsableBytes);
}
