using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>Changes to backfill that cannot finish. A job makes them before it starts any other move.</summary>
internal sealed class Corrections(ClusterView view, BackfillLoad load)
{
    /// <summary>Pins healthy PGs whose target is down, full or drained.</summary>
    public IEnumerable<Remap> FindBackfillToCancel()
    {
        foreach (var pg in load.Stuck.Concat(load.Moving).Where(HoldPlanner.CanHold))
        {
            var unusable = pg.PendingTransfers().Where(transfer => IsUnusable(pg, transfer.Target)).ToList();
            if (unusable.Count == 0)
            {
                continue;
            }

            var hold = HoldPlanner.HoldShards(pg);
            if (unusable.Exists(transfer => !hold.To.Contains(transfer.Target)))
            {
                yield return hold;
            }
        }
    }

    /// <summary>Gives degraded PGs that wait for a full OSD another target.</summary>
    public IEnumerable<Remap> FindRecoveryToRedirect(PlanOptions options)
    {
        var fullTargets = load.Stuck
            .Where(pg => pg.NeedsRecovery() && pg.IsTooFull() && (options.Pool is null || options.Pool == pg.Pool.Name))
            .ToDictionary(static pg => pg, FindFullTargets);
        return fullTargets.Values.Any(static osds => osds.Length > 0)
            ? RecoveryPlanner.Plan(view.Model, fullTargets, options).Select(static move => Remap.Of(move) with { Bytes = 0 })
            : [];
    }

    private int[] FindFullTargets(PlacementPg pg) =>
        [.. pg.PendingTransfers().Select(static transfer => transfer.Target).Where(osd => pg.Up.Contains(osd) && !load.HasSpace(osd, 0))];

    private bool IsUnusable(PlacementPg pg, int target) =>
        !pg.Up.Contains(target) || view.Options.Excluded.Contains(target) || (pg.IsTooFull() && !load.HasSpace(target, 0));
}
