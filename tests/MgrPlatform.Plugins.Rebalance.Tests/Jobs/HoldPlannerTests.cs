using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

/// <summary>Each host has three OSDs with consecutive IDs, and osd.15 is out.</summary>
public sealed class HoldPlannerTests
{
    private readonly FakeCluster _cluster = FakeCluster.Uniform(hosts: 6);

    [Theory]
    [InlineData(2, new[] { 3, 6, 9 }, new[] { 3, 6, 9 })] // A chain.
    [InlineData(2, new[] { 3, 0, 9 }, new[] { 0, 3, 9 })] // A cycle and one other shard.
    [InlineData(2, new[] { 15, 3, 9 }, new[] { 0, 3, 9 })] // An OSD that is out.
    [InlineData(1, new[] { 4, 1, 6 }, new[] { 1, 4, 6 })] // Replicas in another order.
    [InlineData(1, new[] { 9, 10, 6 }, new[] { 9, 3, 6 })] // Two replicas on one host.
    [InlineData(1, new[] { 9, 3, 6, 12 }, new[] { 9, 3, 6 })] // More copies than the pool's size.
    public void One_run_returns_every_shard_that_may_return(int dataShards, int[] acting, int[] expected)
    {
        Assert.Equal(expected, HoldPlanner.HoldShards(AddPg(dataShards, acting)).To);

        _cluster.Pgs[0].Mapped = expected;
        Assert.Equal(expected, HoldPlanner.HoldShards(_cluster.ToModel().Pgs[0]).To);
    }

    [Theory]
    [InlineData(new[] { 9, 3, 6 }, null, true)]
    [InlineData(new[] { 9, 3, 6 }, "unknown", false)]
    [InlineData(new[] { 9, PlacementModel.NoOsd, 6 }, null, false)]
    [InlineData(new[] { 0, 3, 6 }, null, false)]
    public void Only_a_remapped_pg_with_a_current_report_and_all_shards_is_held(int[] acting, string? state, bool expected) =>
        Assert.Equal(expected, HoldPlanner.CanHold(AddPg(2, acting, state)));

    private PlacementPg AddPg(int dataShards, int[] acting, string? state = null)
    {
        _cluster.Osds[15].IsIn = false;
        _cluster.Pgs.Add(new FakePg("1.0", "data", new FakeRule(null, 3, dataShards), [0, 3, 6]) { Acting = acting, State = state });
        return _cluster.ToModel().Pgs[0];
    }
}
