using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>The usage of each OSD now, and after the current job. Without a job, it shows what <c>rebalance start</c> would do.</summary>
/// <param name="BytesToMove">Includes the backfill in progress; null while statistics are missing.</param>
internal sealed record UsagePreview(IReadOnlyList<UsagePreview.Row> Osds, long? BytesToMove)
{
    /// <summary>The usable bytes of all pools once the backfill in progress has finished, as in <c>rebalance plan</c>.</summary>
    public long? UsableNow { get; init; }

    public long? UsableAfter { get; init; }

    public static UsagePreview Of(ClusterView view, JobState state, MoveQueue? queue, CancellationToken cancellationToken)
    {
        var model = view.Model;
        if (queue?.IsCurrent(view) != true)
        {
            var options = state.Restrict(view.Options);
            var moves = state switch
            {
                { Drain: { } drained } => DrainPlanner.Plan(model, drained, options, cancellationToken).Moves.Select(Remap.Of),
                { Undo: not null } => view.Undo.Moves,
                _ => BalancePlanner.Plan(model, options, cancellationToken).Moves.Select(Remap.Of),
            };
            queue = MoveQueue.Of([.. moves], view);
        }

        var after = model.Osds.Values.ToDictionary(static osd => osd.Id, static osd => osd.Projected);
        var bytes = model.Pgs.Where(static pg => pg.IsMoving).Sum(static pg => pg.ShardBytes * pg.PendingTransfers().Length);
        foreach (var (pg, move) in queue.FindPending(model))
        {
            bytes += move.Bytes;
            foreach (var (source, target) in pg.Transfers(move.From, move.To))
            {
                after[source] -= pg.ShardBytes;
                after[target] += pg.ShardBytes;
            }
        }

        // Sorted bars form a curve that can be read with thousands of OSDs.
        var rows = model.Osds.Values.Where(static osd => osd.IsIn)
            .Select(osd => new Row(osd.Id, osd.DeviceClass, Share(osd.Used, osd), Share(after[osd.Id], osd)))
            .OrderBy(static row => row.DeviceClass, StringComparer.Ordinal)
            .ThenByDescending(static row => row.Now);
        var layout = new Layout(model, view.Options, isMovable: static (_, _) => false);
        var space = SpaceEstimate.Of(layout, model.Pools.Values, osd => (after[osd.Id].GetValueOrDefault() - osd.Fixed) / osd.Size);
        return new UsagePreview([.. rows], model.IsComplete ? bytes : null)
        {
            UsableNow = model.IsComplete ? TotalUsable(space.ConvertAll(static estimate => estimate.Now)) : null,
            UsableAfter = model.IsComplete ? TotalUsable(space.ConvertAll(static estimate => estimate.After)) : null,
        };
    }

    public ResultTable ToTable() => ResultTable.Of(Osds)
        .Text("osd", static row => $"osd.{row.Id}")
        .Text("class", static row => row.DeviceClass)
        .Percent("now", static row => row.Now)
        .Percent("afterwards", static row => row.After);

    public ResultTable ToSummary() => ResultTable.Of([this])
        .Percent("fullest_now", _ => Fullest(static row => row.Now), "FULLEST OSD NOW")
        .Percent("fullest_afterwards", _ => Fullest(static row => row.After), "FULLEST OSD AFTERWARDS")
        .Bytes("to_move", _ => BytesToMove, "DATA TO MOVE")
        .Bytes("usable_now", _ => UsableNow, "USABLE NOW")
        .Bytes("gain", _ => UsableAfter - UsableNow, "GAIN IN USABLE SPACE");

    // Pools that are too small to extrapolate are left out, but an OSD of unknown usage makes the total unknown.
    private static long? TotalUsable(List<SpaceLevel?> levels) =>
        levels.Contains(null) || levels.TrueForAll(static level => level!.UsableBytes is null)
            ? null
            : levels.Sum(static level => level!.UsableBytes);

    // Shard sizes are estimates, so an emptied OSD can come out below zero.
    private static double? Share(long? bytes, PlacementOsd osd) => bytes < 0 ? 0 : (double?)bytes / osd.Size;

    private double? Fullest(Func<Row, double?> usage) => BytesToMove is null ? null : Osds.Max(usage);

    public sealed record Row(int Id, string? DeviceClass, double? Now, double? After);
}
