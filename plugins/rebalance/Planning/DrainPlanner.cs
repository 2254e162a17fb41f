using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Plans to empty some OSDs. Each of their shards moves once, to where it leaves the other OSDs most level.</summary>
internal sealed class DrainPlanner(Layout layout, List<OsdGroup> groups, CancellationToken cancellationToken)
{
    public static DrainPlan Plan(PlacementModel model, IReadOnlySet<int> osds, PlanOptions options, CancellationToken cancellationToken)
    {
        options = options with { DeviceClass = null, Excluded = options.Excluded.Union(osds).ToHashSet() };
        var layout = new Layout(model, options, (pg, osd) => osds.Contains(osd) && FindObstacle(pg) is null);
        var planner = new DrainPlanner(layout, OsdGroup.Of(layout, model.Pools.Values), cancellationToken);
        var stuck = planner.PlaceAll(osds, search: null);
        if (stuck.Exists(LacksRoom))
        {
            // Leveling may have made space.
            stuck = planner.PlaceAll(osds, new RoomSearch(layout));
        }

        stuck.AddRange(model.Pgs.Where(pg => pg.Mapped.Any(osds.Contains)).Select(FindObstacle).OfType<StuckPg>());
        return new DrainPlan(MoveOrder.MostUsefulFirst(layout), layout.Usage(), stuck);
    }

    private static bool LacksRoom(StuckPg pg) => pg.Cause is StuckCause.NoSpace or StuckCause.TooManyPgs;

    private static StuckPg? FindObstacle(PlacementPg pg)
    {
        if ((pg.Pool.Unsupported ?? pg.Pinned) is { } reason)
        {
            return new StuckPg(pg, StuckCause.Pinned, reason);
        }

        return pg.ShardBytes is null ? new StuckPg(pg, StuckCause.UnknownSize, "its size is not reported yet") : null;
    }

    // Large shards go first, so that small ones can fill the gaps.
    private List<StuckPg> PlaceAll(IReadOnlySet<int> osds, RoomSearch? search)
    {
        var pgs = layout.Osds.Where(osd => osds.Contains(osd.Id))
            .SelectMany(static osd => osd.Shards)
            .OrderByDescending(static shard => shard.Bytes)
            .GroupBy(static shard => shard.Pg)
            .ToList();
        List<StuckPg> stuck = [];
        foreach (var shards in pgs)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (new ShardPlacer(layout, shards.Key).PlaceWithCompanions([.. shards]) is not { } failure)
            {
                continue;
            }

            if (search is null || !LacksRoom(failure) || !search.TryPlace(shards))
            {
                stuck.Add(failure);
            }
        }

        foreach (var group in groups.Where(static group => !group.IsNearlyEmpty))
        {
            new Leveler(layout, group, guard: null, cancellationToken).Level(long.MaxValue);
        }

        return stuck;
    }
}
