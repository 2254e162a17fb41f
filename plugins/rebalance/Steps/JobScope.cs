using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>The OSDs that a job may move data from or to. It waits only for PGs that use one of them.</summary>
internal sealed class JobScope(IEnumerable<int> osds)
{
    private readonly HashSet<int> _osds = [.. osds];

    public static JobScope WholeCluster(PlacementModel model) => new(model.Osds.Keys);

    public static JobScope Of(ClusterView view, JobState state, MoveWatch watch)
    {
        var model = view.Model;
        if (state.Drain is null && state.Undo is null)
        {
            var pools = model.Pools.Values.Where(pool => state.Pool is null || state.Pool == pool.Name);
            var osds = AllowedBy(pools).Where(osd => state.DeviceClass is null || state.DeviceClass == model.Osds[osd].DeviceClass);
            return new JobScope(osds);
        }

        var drained = state.Drain ?? new HashSet<int>();
        var undone = view.Undo.Moves.Select(static move => move.Pg).ToHashSet();
        var pgs = model.Pgs.Where(pg => pg.Uses(drained) || undone.Contains(pg.Id) || watch.FindUnfinished(pg) is not null);
        return new JobScope(AllowedBy(pgs.Select(static pg => pg.Pool).Distinct()).Concat(drained));
    }

    public bool Contains(PlacementOsd osd) => _osds.Contains(osd.Id);

    public bool Contains(PlacementPg pg) => pg.Uses(_osds);

    private static IEnumerable<int> AllowedBy(IEnumerable<PlacementPool> pools) =>
        pools.SelectMany(static pool => pool.Allowed).Distinct().SelectMany(static allowed => allowed);
}
