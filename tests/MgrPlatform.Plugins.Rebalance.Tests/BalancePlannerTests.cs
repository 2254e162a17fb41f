using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance.Tests;

public sealed class BalancePlannerTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_plan_levels_each_class_with_few_bytes_and_leaves_no_pool_worse_off(int seed)
    {
        var cluster = FakeCluster.Mixed(seed);
        var roomBefore = RoomToGrow(cluster);
        var average = cluster.Osds.GroupBy(static osd => osd.DeviceClass!).ToDictionary(
            static osds => osds.Key, osds => osds.Sum(osd => (double)cluster.Used(osd.Id)) / osds.Sum(static osd => osd.Size));
        var excess = cluster.Osds.Sum(osd => Math.Max(0, cluster.Used(osd.Id) - (average[osd.DeviceClass!] * osd.Size)));

        var plan = cluster.BalanceFully();

        Assert.All(plan.Space, space => Assert.Equal(average[space.DeviceClasses], space.Best!.Fullest, 1e-6));
        Assert.InRange(plan.Bytes, 0, 1.25 * excess);
        Assert.All(RoomToGrow(cluster), pool => Assert.True(pool.Value >= roomBefore[pool.Key], pool.Key));
        cluster.Drift(0.02);
        Assert.Empty(cluster.PlanBalance().Moves);
    }

    [Fact]
    [Trait("matrix", "full")]
    public void Small_clusters_with_large_shards_also_settle_after_one_plan() => Assert.All(Enumerable.Range(1, 200), static seed =>
    {
        var cluster = FakeCluster.Uniform(6 + (seed % 5), racks: 3, seed);
        cluster.AddHost(0, "hdd", 2, 8, 16);
        cluster.AddPool("volumes", 16 << (seed % 4), new FakeRule { PerRack = seed % 7 < 3 ? 1 : null }, spread: 0.02);
        cluster.AddPool("objects", 32, new FakeRule(null, 6, 4), shardWeight: 1 + (seed % 3)).Fill(0.7);
        var roomBefore = RoomToGrow(cluster);

        cluster.Balance();

        Assert.All(RoomToGrow(cluster), pool => Assert.True(pool.Value >= roomBefore[pool.Key], pool.Key));
        Assert.Empty(cluster.PlanBalance().Moves);
    });

    [Fact]
    public void Usable_space_is_what_the_pools_store_when_the_fullest_osd_is_full()
    {
        var cluster = FakeCluster.Uniform(8).AddPool("objects", 128, new FakeRule(null, 6, 4)).Fill(0.45);

        var space = Assert.Single(cluster.PlanBalance(new PlanOptions { FullRatio = 0.9 }).Space);

        Assert.Equal(2.0 * 4 * cluster.Pgs.Sum(static pg => pg.Bytes), space.Now!.UsableBytes!.Value, 1e6);
        Assert.Equal(0.9 * 24 * 4e12 * 4 / 6, space.Best!.UsableBytes!.Value, 1e6);
    }

    [Fact]
    public void The_first_third_of_the_moves_brings_more_than_half_of_the_relief()
    {
        var cluster = FakeCluster.Mixed(3);
        var plan = cluster.PlanBalance();

        cluster.CarryOut([.. plan.Moves.Take(plan.Moves.Count / 3)], []);

        Assert.InRange(cluster.Fullest(), 0, (0.8 + plan.Space.Max(static space => space.After!.Fullest)) / 2);
    }

    [Fact]
    public void Max_bytes_is_spent_on_the_fullest_osds()
    {
        var cluster = FakeCluster.Mixed(3);
        var whole = cluster.PlanBalance();
        Assert.Empty(cluster.PlanBalance(new PlanOptions { MaxBytes = 0 }).Moves);

        var plan = cluster.Balance(new PlanOptions { MaxBytes = whole.Bytes / 3 });

        Assert.InRange(plan.Bytes, whole.Bytes / 4, whole.Bytes / 3);
        Assert.InRange(cluster.Fullest(), 0, (0.8 + whole.Space.Max(static space => space.After!.Fullest)) / 2);
        plan.AssertLimit("--max-bytes allows 33.3%");
    }

    [Theory]
    [InlineData("ssd", null, "fast")]
    [InlineData(null, "volumes", "volumes")]
    public void Only_the_chosen_class_or_pool_moves(string? deviceClass, string? pool, string moved)
    {
        var plan = FakeCluster.Mixed(1).Balance(new PlanOptions { DeviceClass = deviceClass, Pool = pool });

        Assert.Equal([moved], plan.Moves.Select(static move => move.Pg.Pool.Name).Distinct());
        Assert.Contains(moved, Assert.Single(plan.Space).Pools);
    }

    [Fact]
    public void Upmaps_that_overfill_an_osd_are_removed_instead_of_adding_others()
    {
        var cluster = Level(FakeCluster.Uniform(6).AddPool("data", 512, new FakeRule(), spread: 0.02).Fill(0.7));
        foreach (var pg in cluster.Pgs.Where(static pg => pg.Mapped[0] == 1).Take(5))
        {
            pg.Acting[0] = pg.Mapped[0] = 0;
        }

        var plan = cluster.BalanceFully();

        Assert.All(plan.Moves, static move => Assert.Equal<int>(move.Pg.Crush, move.Mapped));
    }

    [Theory]
    [InlineData(0.7)]
    [InlineData(0.001)]
    [InlineData(0)]
    public void A_held_disk_is_filled_although_that_gains_almost_nothing(double fullest)
    {
        var cluster = Level(FakeCluster.Uniform(6).AddPool("data", 256, new FakeRule()).Fill(0.7)).Fill(fullest);
        var added = cluster.AddHost(0, "hdd", 0.5)[0];
        cluster.Pgs[..12].ForEach(pg => pg.Crush[0] = added);

        var plan = cluster.Balance();

        Assert.InRange(plan.Moves.Count, 3, 6);
        Assert.All(plan.Moves, static move => Assert.Equal<int>(move.Pg.Crush, move.Mapped));
        Assert.Empty(cluster.PlanBalance().Moves);
    }

    [Fact]
    public void An_empty_host_in_a_level_cluster_is_filled()
    {
        var cluster = Level(FakeCluster.Uniform(12).AddPool("data", 1024, new FakeRule()).Fill(0.7));
        cluster.AddHost(0, "hdd", 4, 4);

        cluster.BalanceFully();
    }

    [Fact]
    public void Excluded_osds_stay_empty_and_do_not_count_as_capacity()
    {
        var cluster = FakeCluster.Uniform(6).AddPool("data", 256, new FakeRule()).Fill(0.7);
        var excluded = cluster.AddHost(0, "hdd", 4)[0];
        cluster.Pgs[0].Crush[0] = excluded;

        var plan = cluster.Balance(new PlanOptions { Excluded = new HashSet<int> { excluded } });

        Assert.Equal(0, cluster.Used(excluded));
        Assert.Equal(0.95 * 18 * 4e12 / 3, plan.Space[0].Best!.UsableBytes!.Value, 1e6);
    }

    [Fact]
    public void In_a_nearly_full_cluster_all_commands_can_be_sent_at_once()
    {
        var cluster = Level(FakeCluster.Uniform(6).AddPool("data", 256, new FakeRule()).Fill(0.7));
        cluster.Drift(0.2);
        cluster.Fill(0.9 * cluster.Fullest() / cluster.Osds.Average(osd => cluster.Utilization(osd.Id)));

        var plan = cluster.Balance();

        Assert.NotEmpty(plan.Moves);
        plan.AssertLimit("other OSDs would reach backfillfull");
    }

    [Fact]
    public void A_host_that_the_rule_cannot_fill_gets_one_shard_of_each_pg_and_is_named()
    {
        var cluster = FakeCluster.Uniform(6);
        cluster.AddHost(0, "hdd", 16, 16, 16, 16);

        var plan = cluster.AddPool("data", 512, new FakeRule()).Fill(0.8).BalanceFully();

        Assert.Equal(0.95 * 18 * 4e12 / 2, plan.Space[0].Best!.UsableBytes!.Value, 1e6);
        plan.AssertLimit("allow no more data on host host-6.");
    }

    [Fact]
    public void A_pool_with_too_few_pgs_is_named() =>
        FakeCluster.Uniform(6).AddPool("data", 16, new FakeRule(), spread: 0).Fill(0.8).Balance().AssertLimit("one shard of pool 'data'");

    /// <summary>Makes the cluster level without upmaps.</summary>
    private static FakeCluster Level(FakeCluster cluster)
    {
        cluster.Balance();
        cluster.Pgs.ForEach(static pg => pg.Crush = [.. pg.Mapped]);
        return cluster;
    }

    private static Dictionary<string, double> RoomToGrow(FakeCluster cluster)
    {
        var free = cluster.Osds.ConvertAll(osd => (0.95 * osd.Size) - cluster.Used(osd.Id));
        return cluster.Pgs.GroupBy(static pg => pg.Pool).ToDictionary(
            static pool => pool.Key,
            pool => cluster.Osds.Min(osd => free[osd.Id] / pool.Sum(pg => pg.Acting.Contains(osd.Id) ? pg.Bytes : 0)));
    }
}
