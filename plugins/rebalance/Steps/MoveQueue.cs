using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>A plan in progress. The map shows which of its moves have started, so a repeated step starts none twice.</summary>
/// <param name="Layout">A hash of what the plan depends on. The epoch would not do, because it also changes on a quiet cluster.</param>
internal sealed record MoveQueue(IReadOnlyList<Remap> Moves, int Layout, DateTimeOffset Planned)
{
    // Sizes change as clients write.
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(12);

    public static MoveQueue Of(IReadOnlyList<Remap> moves, ClusterView view) => new(moves, HashLayout(moves, view), view.Now);

    public bool IsCurrent(ClusterView view) => view.Now - Planned < MaxAge && HashLayout(Moves, view) == Layout;

    /// <summary>The moves that have not started, most useful first.</summary>
    public List<(PlacementPg Pg, Remap Move)> FindPending(PlacementModel model)
    {
        var planned = Moves.Select(static move => move.Pg).ToHashSet();
        var pgs = model.Pgs.Where(pg => planned.Contains(pg.Id)).ToDictionary(static pg => pg.Id);
        var pending = Moves.Where(move => pgs.TryGetValue(move.Pg, out var pg) && pg.IsMappedTo(move.From));
        return [.. pending.Select(move => (pgs[move.Pg], move))];
    }

    /// <summary>Puts moves last, so that they do not keep the others from starting.</summary>
    public MoveQueue Postpone(Func<string, bool> hasFailed) => this with { Moves = [.. Moves.OrderBy(move => hasFailed(move.Pg))] };

    private static int HashLayout(IReadOnlyList<Remap> moves, ClusterView view)
    {
        var hash = new HashCode();
        foreach (var osd in view.Model.Osds.Values)
        {
            hash.Add((osd.Id, osd.IsUp, osd.IsIn, osd.Reweight, osd.CrushWeight, osd.DeviceClass, view.Options.Excluded.Contains(osd.Id)));
            hash.Add((osd.MaxPgs, view.KeptEmpty.Contains(osd.Id)));
        }

        foreach (var pool in view.Model.Pools.Values.DistinctBy(static pool => (pool.Rule, pool.Size)))
        {
            foreach (var limit in pool.Limits)
            {
                hash.Add((limit.MaxShards, limit.MaxBuckets));
                AddAll(limit.BucketOf);
            }

            AddAll(pool.Allowed.SelectMany(static osds => osds));
        }

        var planned = moves.ToDictionary(static move => move.Pg);
        foreach (var pg in view.Model.Pgs)
        {
            var hasStarted = planned.TryGetValue(pg.Id, out var move) && pg.IsMappedTo(move.To);
            hash.Add((pg.Id, pg.Pool.Rule, pg.Pinned));
            AddAll(hasStarted ? move!.From : pg.Mapped);
        }

        return hash.ToHashCode();

        void AddAll(IEnumerable<int> values)
        {
            foreach (var value in values)
            {
                hash.Add(value);
            }
        }
    }
}
