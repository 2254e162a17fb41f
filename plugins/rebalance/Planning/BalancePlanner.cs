using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Plans the moves that gain the most usable space for the fewest bytes. The same input gives the same plan.</summary>
internal sealed class BalancePlanner(Layout layout, List<OsdGroup> groups, CancellationToken cancellationToken)
{
    private const int MaxRounds = 4;

    private readonly PoolGuard _guard = new(layout);

    public static Plan Plan(PlacementModel model, PlanOptions options, CancellationToken cancellationToken)
    {
        var pools = model.Pools.Values.Where(IsSelected).ToList();
        var layout = new Layout(model, options, (pg, _) => IsSelected(pg.Pool) && pg.Pool.Unsupported is null && FindObstacle(pg) is null);
        var groups = OsdGroup.Of(layout, pools);
        var planner = new BalancePlanner(layout, groups, cancellationToken);
        var costs = planner.Balance();
        var limits = GainLimits.OfGroups(layout, groups);
        if (options.MaxBytes is { } maxBytes && layout.MovedBytes > maxBytes)
        {
            limits = [$"--max-bytes allows {Wording.Percent((double)maxBytes / layout.MovedBytes)} of the whole plan's bytes."];
            planner.StartOverWithin(maxBytes, costs);
        }

        limits.AddRange(GainLimits.OfPools(pools));
        limits.AddRange(GainLimits.OfOsds(layout, groups));
        return new Plan(MoveOrder.MostUsefulFirst(layout), SpaceEstimate.Of(layout, pools), layout.Usage(), limits);

        bool IsSelected(PlacementPool pool) => options.Pool is null || options.Pool == pool.Name;
    }

    /// <summary>Why balancing leaves a PG alone; null if it may move.</summary>
    public static string? FindObstacle(PlacementPg pg) => pg switch
    {
        { Pinned: { } reason } => reason,
        { ShardBytes: null } => "the size is not reported yet",
        { IsMoving: true } => "backfill is pending, and the plan assumes that it has finished",
        _ => IsHealthy(pg.State) ? null : "the state is not active+clean",
    };

    private static bool IsHealthy(string state) =>
        state == "active+clean"
        || (state.StartsWith("active+clean", StringComparison.Ordinal) && !state.Contains("inconsistent", StringComparison.Ordinal));

    /// <returns>The bytes that each group moves.</returns>
    private long[] Balance()
    {
        // One round can make further moves possible. They belong in this plan, so that the next plan is empty.
        var costs = new long[groups.Count];
        var previous = -1;
        for (var round = 0; round < MaxRounds && layout.Checkpoint != previous; round++)
        {
            previous = layout.Checkpoint;
            foreach (var (index, group) in groups.Index())
            {
                var before = layout.MovedBytes;
                new UpmapRemover(layout, group, _guard, long.MaxValue).Run();
                LevelerOf(group)?.LevelIfWorthwhile(layout.Options.MinGain);
                costs[index] += layout.MovedBytes - before;
            }
        }

        return costs;
    }

    // Cutting the whole plan short could separate the halves of a swap. Each group gets its share of the limit instead.
    private void StartOverWithin(long maxBytes, long[] costs)
    {
        layout.RollBack(0);
        foreach (var (index, group) in groups.Index().Where(entry => costs[entry.Index] > 0))
        {
            var shareSoFar = (double)costs.Take(index + 1).Sum() / costs.Sum();
            var limit = Math.Min(maxBytes, (long)(shareSoFar * maxBytes));
            LevelerOf(group)?.Level(limit);
            new UpmapRemover(layout, group, _guard, limit).Run();
        }
    }

    private Leveler? LevelerOf(OsdGroup group) => group.IsNearlyEmpty ? null : new Leveler(layout, group, _guard, cancellationToken);
}
