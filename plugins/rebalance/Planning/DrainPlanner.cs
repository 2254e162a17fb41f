using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Plans to empty some OSDs. Only their shards move, each once, to where they leave the other OSDs most level.</summary>
internal sealed class DrainPlanner(Layout layout, List<OsdGroup> groups, CancellationToken cancellationToken)
{
    private const int MaxCandidates = 16;
    private const int MaxCandidatesIfTiny = 256;

    /// <summary>A shard is tiny below this share of an OSD.</summary>
    private const double Tiny = 0.0001;

    public static DrainPlan Plan(PlacementModel model, IReadOnlySet<int> osds, PlanOptions options, CancellationToken cancellationToken)
    {
        options = options with { DeviceClass = null, Excluded = options.Excluded.Union(osds).ToHashSet() };
        var layout = new Layout(model, options, (pg, osd) => osds.Contains(osd) && FindObstacle(pg) is null);
        var planner = new DrainPlanner(layout, OsdGroup.Of(layout, model.Pools.Values), cancellationToken);
        var stuck = planner.PlaceAll(osds);
        if (stuck.Exists(static pg => pg.Cause == StuckCause.NoSpace))
        {
            // Leveling may have made space.
            stuck = planner.PlaceAll(osds);
        }

        stuck.AddRange(model.Pgs.Where(pg => pg.Mapped.Any(osds.Contains)).Select(FindObstacle).OfType<StuckPg>());
        return new DrainPlan(MoveOrder.MostUsefulFirst(layout), layout.Usage(), stuck);
    }

    private static StuckPg? FindObstacle(PlacementPg pg)
    {
        if ((pg.Pool.Unsupported ?? pg.Pinned) is { } reason)
        {
            return new StuckPg(pg, StuckCause.Pinned, reason);
        }

        return pg.ShardBytes is null ? new StuckPg(pg, StuckCause.UnknownSize, "its size is not reported yet") : null;
    }

    // Large shards go first, so that small ones can fill the gaps.
    private List<StuckPg> PlaceAll(IReadOnlySet<int> osds)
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
            if (Place(shards.Key, [.. shards]) is { } failure)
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

    /// <summary>Moves all of the shards or none.</summary>
    private StuckPg? Place(PlacementPg pg, List<Shard> shards)
    {
        // Shards that are about to leave do not count. Otherwise two that a rule keeps in one rack could never leave that rack.
        var mapped = pg.Mapped.ToArray();
        shards.ForEach(shard => mapped[shard.Position] = PlacementModel.NoOsd);
        var checkpoint = layout.Checkpoint;
        foreach (var shard in shards)
        {
            mapped[shard.Position] = shard.Origin;
            if (FindTarget(shard, mapped) is not { } target)
            {
                layout.RollBack(checkpoint);
                return Explain(shard, mapped);
            }

            layout.Move(shard, target);
            mapped[shard.Position] = target.Id;
        }

        return null;
    }

    private OsdLoad? FindTarget(Shard shard, int[] mapped)
    {
        var targets = layout.EmptiestFirst.Where(osd => layout.HasSpace(osd, shard) && Layout.IsLegal(shard, osd, mapped));

        // A tiny shard does not change which OSD is the emptiest, so all of them would go to the same one.
        return shard.Bytes < Tiny * targets.FirstOrDefault()?.Size
            ? targets.Take(MaxCandidatesIfTiny).MinBy(static osd => (osd.ShardCount + 1) / osd.Size)
            : targets.Take(MaxCandidates).MinBy(osd => osd.UtilizationWith(shard.Bytes));
    }

    private StuckPg Explain(Shard shard, int[] mapped)
    {
        var legal = layout.Osds.Where(osd => layout.IsSelected(osd) && Layout.IsLegal(shard, osd, mapped));
        if (legal.Any(static osd => !osd.IsKnown))
        {
            return new StuckPg(shard.Pg, StuckCause.UnknownSize, "the usage of an OSD that could take it is not reported yet");
        }

        return legal.Any(static osd => osd.CanReceive)
            ? new StuckPg(shard.Pg, StuckCause.NoSpace, "every OSD that could take it would reach backfillfull")
            : new StuckPg(shard.Pg, StuckCause.NoLegalTarget, $"CRUSH rule '{shard.Pg.Pool.Rule}' allows no other OSD");
    }
}
