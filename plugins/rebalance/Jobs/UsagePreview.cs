using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>The usage of each OSD now, and after the current job or, without one, after <c>rebalance plan</c>.</summary>
internal sealed record UsagePreview(IReadOnlyList<UsagePreview.Row> Osds, PlanSummary Summary, bool IsOfJob)
{
    /// <param name="state">Null without a job.</param>
    public static UsagePreview Of(ClusterView view, JobState? state, MoveQueue? queue, CancellationToken cancellationToken)
    {
        var model = view.Model;
        if (queue?.IsCurrent(view) != true)
        {
            var options = state?.Restrict(view.Options) ?? view.Options;
            var moves = state switch
            {
                { Drain: { } drained } => DrainPlanner.Plan(model, drained, options, cancellationToken).Moves.Select(Remap.Of),
                { Undo: not null } => view.Undo.Moves,
                _ => BalancePlanner.Plan(model, options, cancellationToken).Moves.Select(Remap.Of),
            };
            queue = MoveQueue.Of([.. moves], view);
        }

        var after = model.Osds.Values.ToDictionary(static osd => osd.Id, static osd => osd.Projected);
        var bytes = 0L;
        foreach (var (pg, move) in queue.FindPending(model))
        {
            bytes += move.Bytes;
            foreach (var (source, target) in pg.Transfers(move.From, move.To))
            {
                after[source] -= pg.ShardBytes;
                after[target] += pg.ShardBytes;
            }
        }

        // Sorted bars form a curve that can be read with thousands of OSDs. What an OSD that is down will hold depends on when it
        // returns, so the summary leaves it out too.
        var rows = model.Osds.Values.Where(static osd => osd.IsIn)
            .Select(osd => new Row(osd.Id, osd.DeviceClass, Share(osd.Used, osd), osd.IsUp ? Share(after[osd.Id], osd) : null))
            .OrderBy(static row => row.DeviceClass, StringComparer.Ordinal)
            .ThenByDescending(static row => row.Now);
        var layout = new Layout(model, view.Options, isMovable: static (_, _) => false);
        var space = SpaceEstimate.Of(layout, model.Pools.Values, osd => (after[osd.Id].GetValueOrDefault() - osd.Fixed) / osd.Size);
        return new UsagePreview([.. rows], PlanSummary.Of(model, space, bytes), IsOfJob: state is not null);
    }

    public ResultTable ToTable() => ResultTable.Of(Osds)
        .Text("osd", static row => $"osd.{row.Id}")
        .Text("class", static row => row.DeviceClass)
        .Percent("now", static row => row.Now)
        .Percent("afterwards", static row => row.After);

    public ResultTable ToSummary() => ResultTable.Of([Summary])
        .Percent("fullest_now", static row => row.FullestNow, "FULLEST OSD NOW")
        .Percent("fullest_afterwards", static row => row.FullestAfterwards, $"FULLEST OSD {(IsOfJob ? "AFTER THE JOB" : "AFTERWARDS")}")
        .Bytes("to_move", static row => row.ToMove, IsOfJob ? "QUEUED BY THE JOB" : "DATA TO MOVE")
        .Bytes("usable_now", static row => row.UsableNow, "USABLE NOW")
        .Bytes("gain", static row => row.Gain, IsOfJob ? "GAIN FROM THE JOB" : "GAIN IN USABLE SPACE")
        .Bytes("moving", static row => row.Moving, "MOVING NOW");

    // Shard sizes are estimates, so an emptied OSD can come out below zero.
    private static double? Share(long? bytes, PlacementOsd osd) => bytes < 0 ? 0 : (double?)bytes / osd.Size;

    public sealed record Row(int Id, string? DeviceClass, double? Now, double? After);
}
