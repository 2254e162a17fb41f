using System.Globalization;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>
/// The production module on random clusters with random faults. <see cref="MoveAudit"/> checks each of its changes, and each test checks
/// the outcome. The output of a failed test lists the events and the jobs' messages.
/// </summary>
[Trait("tier", "slow")]
public sealed class SafetyTests
{
    private const int DisturbedTicks = 25;

    /// <summary>20 seeds, which start at <c>MGRP_SEED</c>.</summary>
    /// <param name="inCi">How many of them also run outside the full tier.</param>
    public static IEnumerable<TheoryDataRow<int>> Seeds(int inCi)
    {
        var first = int.Parse(Environment.GetEnvironmentVariable("MGRP_SEED") ?? "1", CultureInfo.InvariantCulture);
        foreach (var seed in Enumerable.Range(first, 20))
        {
            var row = new TheoryDataRow<int>(seed);
            if (seed - first >= inCi)
            {
                row.Traits["matrix"] = ["full"];
            }

            yield return row;
        }
    }

    [Theory]
    [MemberData(nameof(Seeds), 2)]
    public async Task A_balance_gains_the_promised_space_and_a_second_plan_during_deletion_keeps_it(int seed)
    {
        await using var scenario = await Scenario.StartAsync(seed, fullest: 0.3 + (0.1 * (seed % 4)));
        scenario.SlowDeletion(1000);
        var before = scenario.Audit.UsableBytes();
        var space = (await scenario.PlanAsync())["space"]![0]!;
        Assert.Equal(1, (double)space["now"]!["usable_bytes"]! / before, tolerance: 0.01);

        await scenario.RunAsync("start");
        await scenario.DisturbAsync(DisturbedTicks);
        await scenario.UntilDoneAsync();

        var balanced = scenario.Audit.UsableBytes();
        var promised = (double)space["after"]!["usable_bytes"]!;
        Assert.True(balanced >= Math.Max(before, 0.97 * promised), $"usable: {before} before, {promised} promised, {balanced} afterwards");
        var second = await scenario.PlanAsync();
        Assert.Equal(1, (double)second["space"]![0]!["now"]!["usable_bytes"]! / balanced, tolerance: 0.01);
        foreach (var words in second["commands"]!.AsArray().Select(static line => $"{line}".Split(' ')))
        {
            scenario.Ceph($"osd {words[2]}", new { pgid = words[3], id = words[4..].Select(int.Parse) });
        }

        var replanned = scenario.Audit.UsableBytes();
        Assert.True(replanned >= 0.999 * balanced, $"the second plan leaves {replanned} of {balanced}");
    }

    [Theory]
    [MemberData(nameof(Seeds), 0)]
    [InlineData(821235)] // A replica returns to CRUSH's first OSD, which changes the primary.
    public async Task A_host_that_is_added_to_a_full_cluster_is_held_and_then_filled(int seed)
    {
        await using var scenario = await Scenario.StartAsync(seed, fullest: 0.88);
        var before = scenario.Audit.UsableBytes();
        scenario.Ceph("osd set", new { key = "norebalance" });
        scenario.Cluster.Layout.AddHost(scenario.Random.Next(RandomLayout.Racks));
        scenario.Cluster.Publish();

        // Upmaps cannot pin every PG of an erasure-coded pool.
        var hold = await scenario.TryAsync("hold");
        var unheld = scenario.Model.Pgs.Where(static pg => pg.FindTargets().Count > 0).ToList();
        Assert.Equal(unheld.Count == 0, hold.IsSuccess);
        Assert.All(unheld, static pg => Assert.True(pg.Pool.IsErasure));
        scenario.Ceph("osd unset", new { key = "norebalance" });
        await scenario.RunAsync("start");
        await scenario.DisturbAsync(DisturbedTicks);
        await scenario.UntilDoneAsync();

        Assert.True(scenario.Audit.UsableBytes() > before);
    }

    [Theory]
    [MemberData(nameof(Seeds), 1)]
    [InlineData(67060)] // The plan after a failover first gives the only slots for one PG to others.
    public async Task A_drain_near_the_PG_limit_is_refused_or_finishes(int seed)
    {
        await using var scenario = await Scenario.StartAsync(seed, fullest: 0.45);
        var most = scenario.Cluster.Osds.Max(osd => (int)scenario.Cluster.StatOf(osd).PgCount);
        var host = scenario.Cluster.Layout.Disks[scenario.Random.Next(scenario.Cluster.Layout.Disks.Count)].Host;

        // The lowest limit that the module accepts leaves it the least room.
        var limit = most;
        do
        {
            Assert.True(limit < 4 * most, "the drain is refused at any PG limit");
            scenario.Cluster.SetPgLimit(limit);
            limit += most / 10;
        }
        while (!await TryDrainAsync(scenario, host));

        await scenario.DisturbAsync(DisturbedTicks);
        await scenario.UntilDoneAsync();
        AssertEmpty(scenario);
    }

    [Theory]
    [MemberData(nameof(Seeds), 1)]
    public async Task A_pool_merges_while_a_job_keeps_a_host_empty(int seed)
    {
        const int merged = 62;
        await using var scenario = await Scenario.StartAsync(seed, fullest: 0.4);
        var last = scenario.Model.Pgs.Last(pg => scenario.Cluster.PoolOf(pg) == RandomLayout.MergingPool);
        Assert.True(await TryDrainAsync(scenario, scenario.Cluster.Layout.Disks[last.Up[0]].Host));
        await scenario.UntilAsync("a PG moves", () => scenario.Audit.StartedMoves > 0);
        if (seed % 2 == 0)
        {
            await scenario.UntilDoneAsync();
        }

        scenario.Ceph("osd pool set", new { pool = RandomLayout.MergingPool, var = "pg_num", val = $"{merged}" });
        await scenario.RunAsync("start", new { continuous = true });
        await scenario.DisturbAsync(DisturbedTicks);
        await scenario.UntilAsync("the PGs have merged", () => last.Pool.Pgs.Count == merged);

        await scenario.UntilAsync("the host is empty", () => !scenario.Model.Pgs.Any(pg => Uses(pg, scenario.Audit.Drained)));
    }

    [Fact]
    public async Task A_continuous_job_does_not_continue_a_paused_drain()
    {
        await using var scenario = await Scenario.StartAsync(seed: 1, fullest: 0.4);
        Assert.True(await TryDrainAsync(scenario, "osd.0"));
        Assert.Single(scenario.Jobs).Pause();
        var before = CountPgs();

        await scenario.RunAsync("start", new { continuous = true });
        await scenario.UntilAsync("some PGs have moved", () => scenario.Audit.StartedMoves > 5);

        Assert.NotEqual(0, before);
        Assert.Equal(before, CountPgs());

        int CountPgs() => scenario.Model.Pgs.Count(static pg => pg.Up.Contains(0));
    }

    [Theory]
    [MemberData(nameof(Seeds), 0)]
    public async Task A_job_is_blocked_or_done_while_an_OSD_is_dead_and_continues_when_it_is_out(int seed)
    {
        await using var scenario = await Scenario.StartAsync(seed, fullest: 0.5 + (0.1 * (seed % 4)));
        var dead = scenario.Random.Next(scenario.Cluster.Layout.Disks.Count);
        string[] ids = [$"{dead}"];
        await scenario.RunAsync("start");
        await scenario.DisturbAsync(scenario.Random.Next(1, 8));

        scenario.Ceph("osd set", new { key = "noout" });
        scenario.Ceph("osd down", new { ids });
        await scenario.TickAsync();
        await TryDrainAsync(scenario, $"osd.{dead}");
        await scenario.UntilDoneOrBlockedAsync();

        scenario.Ceph("osd out", new { ids });
        await scenario.DisturbAsync(DisturbedTicks);
        await scenario.UntilDoneOrBlockedAsync();
        Assert.All(scenario.Model.Pgs, static pg => Assert.True(pg.Stat.State.HasFlag(PgState.Active)));
    }

    [Theory]
    [MemberData(nameof(Seeds), 1)]
    public async Task A_forgotten_flag_blocks_a_job_until_it_is_unset(int seed)
    {
        await using var scenario = await Scenario.StartAsync(seed, fullest: 0.6);
        var key = seed % 2 == 0 ? "nobackfill" : "norebalance";
        await scenario.RunAsync("start");
        await scenario.UntilAsync("a PG moves", () => scenario.Audit.StartedMoves > 0);

        scenario.Ceph("osd set", new { key });
        await scenario.UntilDoneOrBlockedAsync();
        Assert.Contains(key, Assert.Single(scenario.Jobs).Message, StringComparison.Ordinal);

        scenario.Ceph("osd unset", new { key });
        await scenario.UntilDoneAsync();
    }

    /// <param name="name">A host or an OSD.</param>
    /// <returns>False if the module refuses the drain.</returns>
    private static async Task<bool> TryDrainAsync(Scenario scenario, string name)
    {
        var reply = await scenario.TryAsync("drain", new { names = (string[])[name] });
        if (!reply.IsSuccess)
        {
            Assert.NotEmpty(reply.Status);
            return false;
        }

        // The job's first step lists the OSDs as drained.
        await scenario.TickAsync();
        var disks = scenario.Cluster.Layout.Disks;
        scenario.Audit.Drained.UnionWith(scenario.Cluster.Osds.Where(osd => disks[osd].Host == name || $"osd.{osd}" == name));
        return true;
    }

    private static bool Uses(ModelPg pg, HashSet<int> osds) => osds.Overlaps(pg.Up) || osds.Overlaps(pg.Stat.Acting);

    private static void AssertEmpty(Scenario scenario) =>
        Assert.Empty(scenario.Model.Pgs.Where(pg => Uses(pg, scenario.Audit.Drained)).Select(static pg => pg.Id));
}
