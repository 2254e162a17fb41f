using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance.Tests;

public sealed class DrainPlannerTests
{
    [Fact]
    public void A_drain_moves_only_the_hosts_own_bytes_and_ends_balanced()
    {
        var cluster = FakeCluster.Mixed(1);
        cluster.Balance();
        var bytes = Enumerable.Range(0, 4).Sum(cluster.Used);

        var plan = Drain(cluster, 0, 1, 2, 3);

        Assert.Empty(plan.Stuck);
        Assert.Equal((bytes, 0), (plan.Bytes, Enumerable.Range(0, 4).Sum(cluster.Used)));
        Assert.Empty(cluster.PlanBalance(new PlanOptions { Excluded = new HashSet<int> { 0, 1, 2, 3 } }).Moves);
    }

    [Fact]
    public void Shards_that_the_rule_keeps_in_one_rack_leave_it_together()
    {
        var cluster = FakeCluster.Uniform(9, racks: 3).AddPool("data", 64, new FakeRule(Size: 4) { PerRack = 2 }).Fill(0.4);
        int[] rack = [.. cluster.Osds.Where(static osd => osd.Rack == 0).Select(static osd => osd.Id)];

        Assert.Empty(Drain(cluster, rack).Stuck);
        Assert.Equal(0, rack.Sum(cluster.Used));
    }

    [Theory]
    [InlineData(3, 6, 2, "0")] // A whole rack.
    [InlineData(2, 4, 2, "0")] // One host of a rack that has no other for the shard.
    [InlineData(4, 9, 3, "0 1")] // Hosts in two racks.
    public void Erasure_coded_positions_stay_with_their_group(int hostsPerRack, int size, int perRack, string hosts)
    {
        var cluster = FakeCluster.Uniform(5 * hostsPerRack, racks: 5);
        cluster.AddPool("data", 64, new FakeRule(null, size, 2) { PerRack = perRack });
        cluster.Fill(0.4).Pgs.ForEach(pg => pg.Crush = pg.Acting = pg.Mapped = [.. pg.Mapped.OrderBy(osd => cluster.Osds[osd].Rack)]);
        var drained = cluster.Osds.Where(osd => hosts.Split(' ').Contains($"{(size == 6 ? osd.Rack : osd.Host)}"));
        int[] osds = [.. drained.Select(static osd => osd.Id)];

        Assert.Empty(Drain(cluster, osds).Stuck);

        Assert.Equal(0, osds.Sum(cluster.Used));
        var groups = cluster.Pgs.SelectMany(pg => pg.Mapped.Chunk(perRack));
        Assert.All(groups, group => Assert.Single(group.DistinctBy(osd => cluster.Osds[osd].Rack)));
    }

    [Fact]
    public void A_drain_that_would_exceed_the_pg_limit_does_not_fit()
    {
        var cluster = FakeCluster.Uniform(4).AddPool("data", 128, new FakeRule()).Fill(0.2);
        cluster.Osds.ForEach(static osd => osd.MaxPgs = 50);

        var plan = Drain(cluster, 0, 1, 2);

        Assert.Equal([StuckCause.TooManyPgs], plan.Stuck.Select(static pg => pg.Cause).Distinct());
        Assert.All(PlanChecks.Targets(plan.Moves), osd => Assert.InRange(cluster.Pgs.Count(pg => pg.Mapped.Contains(osd)), 1, 40));
    }

    [Theory]
    [InlineData(4, 0.89, nameof(StuckCause.NoSpace))]
    [InlineData(3, 0.2, nameof(StuckCause.NoLegalTarget))]
    public void Data_that_does_not_fit_is_reported(int hosts, double fullest, string cause)
    {
        var cluster = FakeCluster.Uniform(hosts).AddPool("data", 256, new FakeRule()).Fill(fullest);

        var plan = Drain(cluster, 0, 1, 2);

        Assert.Equal([cause], plan.Stuck.Select(static pg => pg.Cause.ToString()).Distinct());
        Assert.Equal(Enumerable.Range(0, 3).Sum(cluster.Used), plan.Stuck.Sum(static stuck => stuck.Pg.ShardBytes));
    }

    [Fact]
    public void A_dead_osd_is_drained_except_for_pgs_that_are_pinned_or_of_unknown_size()
    {
        var cluster = FakeCluster.Uniform(4).AddPool("data", 64, new FakeRule()).Fill(0.5);
        var pgs = cluster.Pgs.FindAll(static pg => pg.Mapped.Contains(0));
        (pgs[0].Pinned, pgs[1].HasReported) = ("the PG is about to be merged", false);
        (cluster.Osds[0].IsUp, cluster.Osds[0].HasReported) = (false, false);

        var plan = Drain(cluster, 0);

        Assert.Equal([StuckCause.Pinned, StuckCause.UnknownSize], plan.Stuck.Select(static pg => pg.Cause));
        Assert.Equal(pgs.Count - 2, plan.Moves.Count);
    }

    [Fact]
    public void Empty_pgs_are_spread_over_the_osds()
    {
        var cluster = FakeCluster.Uniform(6).AddPool("data", 256, new FakeRule()).Fill(0);

        var targets = PlanChecks.Targets(Drain(cluster, 0, 1, 2).Moves);

        const int Average = 256 * 3 / 15;
        Assert.NotEmpty(targets);
        Assert.All(targets, osd => Assert.InRange(cluster.Pgs.Count(pg => pg.Acting.Contains(osd)), Average - 2, Average + 2));
    }

    private static DrainPlan Drain(FakeCluster cluster, params int[] osds)
    {
        var plan = DrainPlanner.Plan(cluster.ToModel(), osds.ToHashSet(), new PlanOptions(), TestContext.Current.CancellationToken);
        cluster.CarryOut(plan.Moves, plan.Osds);
        return plan;
    }
}
