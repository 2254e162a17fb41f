using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Tests;

/// <summary>What real clusters have that a tidy example does not.</summary>
public sealed class IrregularClusterTests
{
    private readonly FakeCluster _cluster = FakeCluster.Uniform(8, racks: 2);

    [Fact]
    public void Reweights_and_weight_sets_do_not_change_how_much_an_osd_can_hold()
    {
        _cluster.Osds[0].Reweight = 0.6;
        _cluster.Osds[5].Bias = 1.5;

        AddData().BalanceFully();

        Assert.Equal(_cluster.Utilization(5), _cluster.Utilization(0), 0.02);
    }

    [Fact]
    public void Osds_that_are_out_or_have_almost_no_weight_get_nothing()
    {
        _cluster.Osds[0].IsIn = false;
        _cluster.Osds[4].CrushWeight = 0;
        _cluster.Osds[8].CrushWeight = 0.01;

        var plan = AddData().BalanceFully();

        Assert.Empty(PlanChecks.Targets(plan.Moves).Intersect([0, 4, 8]));
        plan.AssertLimit("osd.4 (CRUSH weight 0)");
        plan.AssertLimit("osd.8 (very low weight");
    }

    [Fact]
    public void Osds_without_a_class_are_balanced_with_the_others()
    {
        _cluster.AddHost(0, null, 4, 8);

        Assert.Equal("hdd+none", Assert.Single(AddData().BalanceFully().Space).DeviceClasses);
    }

    [Fact]
    public void Each_of_two_sites_keeps_two_replicas_although_one_is_larger()
    {
        _cluster.AddHost(1, "hdd", 8, 8);

        AddData(new FakeRule(Size: 4) { PerRack = 2 }).BalanceFully().AssertLimit("no more data on rack rack-1.");
    }

    [Fact]
    public void A_rule_with_one_ssd_and_two_hdds_keeps_each_replica_in_its_class()
    {
        _cluster.AddHost(0, "ssd", 8, 8, 8);
        _cluster.AddHost(1, "ssd", 8, 8, 8);

        AddData(new FakeRule("hdd") { FirstClass = "ssd" }).BalanceFully();
    }

    [Fact]
    public void A_tiny_pool_that_spans_all_classes_does_not_hide_the_emptier_class() =>
        Assert.Equal(3, FakeCluster.Mixed(4).AddPool(".mgr", 1, new FakeRule(), shardWeight: 0.01).BalanceFully().Space.Count);

    [Fact]
    public void A_large_pool_without_a_class_does_not_take_the_space_of_an_ssd_pool()
    {
        _cluster.AddHost(0, "ssd", 2, 2, 2);
        _cluster.AddHost(0, "ssd", 2, 2, 2);
        _cluster.AddPool("any", 128, new FakeRule()).AddPool("fast", 32, new FakeRule("ssd", Size: 2));
        var before = AddData(new FakeRule("hdd")).Fullest("ssd");

        _cluster.Balance().AssertLimit("leave a pool less room to grow");

        Assert.InRange(_cluster.Fullest("ssd"), 0, before);
    }

    [Fact]
    public void Pgs_that_have_split_but_still_share_their_parents_osds_are_balanced()
    {
        AddData();
        foreach (var (parent, child) in _cluster.Pgs.Zip(_cluster.Pgs[256..]))
        {
            (child.Crush, child.Mapped, child.Acting) = (parent.Crush, parent.Mapped, parent.Acting);
            child.Bytes = parent.Bytes /= 2;
        }

        _cluster.BalanceFully();
    }

    [Fact]
    public void Pgs_that_merge_lack_a_shard_or_are_inconsistent_stay_while_the_others_move()
    {
        AddData(new FakeRule(null, 4, 2));
        _cluster.Pgs[..30].ForEach(static pg => pg.Pinned = "the PG is about to be merged");
        _cluster.Pgs[30..60].ForEach(static pg => pg.Crush[1] = pg.Mapped[1] = pg.Acting[1] = PlacementModel.NoOsd);
        _cluster.Pgs[60..90].ForEach(static pg => pg.State = "active+clean+inconsistent");
        _cluster.Pgs[90..].ForEach(static pg => pg.State = "active+clean+scrubbing+deep");

        var plan = _cluster.BalanceFully();

        Assert.All(_cluster.Pgs[..90], static pg => Assert.Equal(pg.Crush, pg.Mapped));
        plan.AssertLimit("30 PGs of pool 'data': the PG is about to be merged");
        plan.AssertLimit("60 PGs of pool 'data': the state is not active+clean");
    }

    [Fact]
    public void A_down_OSD_is_neither_a_source_nor_a_target()
    {
        var before = AddData().Used(3);
        _cluster.Osds[3].IsUp = false;

        _cluster.BalanceFully().AssertLimit("osd.3 (down)");

        Assert.Equal(before, _cluster.Used(3));
    }

    [Fact]
    public void Fixed_usage_takes_space_but_does_not_grow_with_the_pools()
    {
        AddData().Fill(0.15).Osds[..6].ForEach(static osd => osd.Overhead = 600_000_000_000);

        var space = Assert.Single(_cluster.Balance().Space);

        var growth = _cluster.Osds.Min(osd => ((0.95 * osd.Size) - osd.Overhead) / (_cluster.Used(osd.Id) - osd.Overhead));
        var limit = _cluster.Osds.Sum(static osd => (0.95 * osd.Size) - osd.Overhead) / 3;
        Assert.Equal(growth * _cluster.Pgs.Sum(static pg => pg.Bytes), space.After!.UsableBytes!.Value, 1e6);
        Assert.InRange(space.After.UsableBytes.Value, 0.98 * limit, limit);
        Assert.Equal(_cluster.Fullest(), space.After.Fullest, 1e-6);
    }

    [Fact]
    public void Undeleted_pgs_do_not_change_a_plan_but_take_space_from_backfill()
    {
        AddData().BalanceFully();
        _cluster.Osds[..6].ForEach(static osd => osd.Undeleted.Add(1_000_000_000_000));
        Assert.Empty(_cluster.PlanBalance().Moves);

        _cluster.Drift(0.5);
        Assert.Contains(PlanChecks.Targets(_cluster.PlanBalance().Moves), static osd => osd < 6);

        // Now they are exactly at backfillfull.
        _cluster.Osds[..6].ForEach(osd => osd.Undeleted[0] = (long)(0.9 * osd.Size) - _cluster.Used(osd.Id));
        Assert.DoesNotContain(PlanChecks.Targets(_cluster.PlanBalance().Moves), static osd => osd < 6);
    }

    [Fact]
    public void A_large_osd_is_filled_only_up_to_a_share_of_its_pg_limit()
    {
        AddData();
        var large = _cluster.Osds[_cluster.AddHost(0, "hdd", 20)[0]];
        large.MaxPgs = 100;
        large.Undeleted.AddRange(new long[10]);

        _cluster.Balance().AssertLimit("osd.24 may not get more than 80 PGs");

        Assert.Equal(70, _cluster.Pgs.Count(pg => pg.Mapped.Contains(large.Id)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_osd_with_a_strongly_lowered_reweight_is_named_and_filled_only_on_request(bool ignoresWeights)
    {
        _cluster.Osds[5].Reweight = 0.25;

        var plan = AddData().Balance(new Planning.PlanOptions { IgnoresWeights = ignoresWeights });

        Assert.Equal(ignoresWeights, PlanChecks.Targets(plan.Moves).Contains(5));
        Assert.Equal(!ignoresWeights, plan.Limits.Any(static limit => limit.Contains("osd.5 (very low weight", StringComparison.Ordinal)));
    }

    [Fact]
    public void Pending_backfill_is_not_planned_again()
    {
        var moves = AddData().PlanBalance().Moves.ToList();
        moves.ForEach(_cluster.Apply);

        var second = _cluster.PlanBalance();

        Assert.Empty(second.Moves);
        second.AssertLimit($"{moves.Count} PGs of pool 'data': backfill is pending");
    }

    [Fact]
    public void An_osd_that_pending_backfill_would_overfill_is_relieved_but_its_full_source_gets_nothing_yet()
    {
        AddData().Osds[1].Overhead = (long)(0.895 * 4e12) - _cluster.Used(1);
        _cluster.Pgs.ForEach(static pg => pg.Mapped.AsSpan().Replace(1, 0));

        var plan = _cluster.Balance();

        Assert.InRange(plan.Space[0].Now!.Fullest, 0.9, 2);
        Assert.InRange(_cluster.Fullest(), 0, 0.8);
        Assert.DoesNotContain(1, PlanChecks.Targets(plan.Moves));
    }

    [Fact]
    public void A_pool_with_an_unsupported_rule_is_left_alone_and_named()
    {
        _cluster.AddPool("odd", 64, new FakeRule { Unsupported = "CRUSH rule 'msr' uses multi-step retry (MSR)" });

        var plan = AddData().BalanceFully();

        Assert.DoesNotContain(plan.Moves, static move => move.Pg.Pool.Name == "odd");
        plan.AssertLimit("Pool 'odd' is left alone: CRUSH rule 'msr' uses");
    }

    [Fact]
    public void Pgs_of_unknown_size_stay_and_make_the_usable_space_unknown()
    {
        AddData().Pgs[..50].ForEach(static pg => pg.HasReported = false);

        var plan = _cluster.BalanceFully();

        Assert.All(plan.Moves, static move => Assert.NotNull(move.Pg.ShardBytes));
        Assert.Null(plan.Space[0].Now!.UsableBytes);
    }

    [Fact]
    public void An_osd_of_unknown_usage_is_not_taken_for_empty()
    {
        var before = AddData().Used(3);
        _cluster.Osds[3].HasReported = false;

        var plan = _cluster.Balance();

        Assert.Equal(before, _cluster.Used(3));
        Assert.Null(plan.Space[0].Now);
        plan.AssertLimit("osd.3 (usage unknown)");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.005)]
    public void A_nearly_empty_cluster_is_not_balanced_by_its_overhead(double fullest)
    {
        AddData().Fill(fullest).Osds[0].Overhead = 60_000_000_000;

        var plan = _cluster.PlanBalance();

        Assert.Empty(plan.Moves);
        Assert.Null(plan.Space[0].Now!.UsableBytes);
        plan.AssertLimit("too little to balance");
    }

    [Fact]
    public void A_cluster_without_pools_or_usable_osds_has_an_empty_plan()
    {
        new FakeCluster(1).PlanBalance().AssertLimit("no pools");
        AddData().Osds.ForEach(static osd => osd.IsUp = false);
        Assert.Empty(_cluster.PlanBalance().Moves);
    }

    private FakeCluster AddData(FakeRule? rule = null) => _cluster.AddPool("data", 384, rule ?? new FakeRule()).Fill(0.75);
}
