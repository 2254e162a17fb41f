using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>All that must move to empty some OSDs: the plan, and the backfill that the map already asks for, as after 'osd out'.</summary>
/// <param name="Planned">The moves that need an upmap.</param>
internal sealed record DrainEstimate(long Bytes, int Pgs, IReadOnlyList<StuckPg> Stuck, IReadOnlyList<PgMove> Planned)
{
    public static DrainEstimate Of(PlacementModel model, IReadOnlySet<int> osds, PlanOptions options, CancellationToken cancellationToken)
    {
        var plan = DrainPlanner.Plan(model, osds, options, cancellationToken);
        var layout = new Layout(model, options, static (_, _) => false);
        List<PgMove> moves = [.. plan.Moves];
        List<StuckPg> stuck = [.. plan.Stuck];
        foreach (var pg in model.Pgs.Where(pg => pg.Acting.Any(osd => osds.Contains(osd) && !pg.Mapped.Contains(osd))))
        {
            // The plan redirects a transfer to another of the drained OSDs, and has counted it.
            var move = new PgMove(pg, pg.Mapped, [.. pg.PendingTransfers().Where(transfer => !osds.Contains(transfer.Target))]);
            moves.Add(move);
            if (FindObstacle(layout, move) is { } obstacle)
            {
                stuck.Add(obstacle);
            }
        }

        var pgs = moves.DistinctBy(static move => move.Pg).Count();
        return new DrainEstimate(moves.Sum(static move => move.Bytes), pgs, [.. stuck.DistinctBy(static entry => entry.Pg)], plan.Moves);
    }

    private static StuckPg? FindObstacle(Layout layout, PgMove move)
    {
        var pg = move.Pg;
        if (pg.Mapped.Count(static osd => osd != PlacementModel.NoOsd) < pg.Pool.Size)
        {
            return new StuckPg(pg, StuckCause.NoLegalTarget, $"CRUSH rule '{pg.Pool.Rule}' finds no other OSD");
        }

        foreach (var target in move.Transfers.Select(transfer => layout[transfer.Target]))
        {
            if (!target.IsKnown)
            {
                return new StuckPg(pg, StuckCause.UnknownSize, $"the usage of its backfill target {target.Name} is not reported");
            }

            if (target.WorstCaseUsed > target.BackfillLimit)
            {
                return new StuckPg(pg, StuckCause.NoSpace, $"its backfill target {target.Name} would exceed backfillfull");
            }

            if (target.WorstCasePgs > target.Info.MaxPgs)
            {
                var limit = $"its limit of {target.Info.MaxPgs} PGs ({PgLimit.Options})";
                return new StuckPg(pg, StuckCause.TooManyPgs, $"its backfill target {target.Name} would exceed {limit}");
            }
        }

        return null;
    }
}
