using System.Text.Json.Nodes;
using MgrPlatform.DevHost;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>The jobs of the module <c>rebalance</c> on a generated cluster.</summary>
public sealed class RebalanceJobTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_drain_marks_its_osd_in_the_cluster_and_can_be_undone()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { IsHeld = false, Osds = 12, Pgs = 128, BackfillSpeed = double.PositiveInfinity });
        await cluster.PresetOptionAsync("rebalance", "interval", "1");
        await cluster.PresetOptionAsync("rebalance", "max_backfills", "100");
        await cluster.PresetOptionAsync("rebalance", "max_misplaced", "1");
        await cluster.EnableAsync("rebalance");

        await cluster.UntilTextAsync("rebalance drain osd.0", "The fullest OSD afterwards");
        await cluster.UntilTextAsync("rebalance status", "Draining osd.0: done");
        Assert.Equal(0, await CountPgsOfFirstOsdAsync(cluster));
        Assert.Contains("mgrp_drained", await cluster.AskAsync("config dump"), StringComparison.Ordinal);

        await cluster.AskAsync("rebalance undo drain");
        await cluster.UntilTextAsync("rebalance status", "Undoing drain: done");
        Assert.Equal(0, await CountUpmapsAsync(cluster));
        Assert.DoesNotContain("mgrp_drained", await cluster.AskAsync("config dump"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_observed_drain_that_is_cancelled_in_act_mode_leaves_no_osd_drained()
    {
        await using var cluster = await StartWithModuleAsync();
        await cluster.AskAsync("module mode rebalance observe");
        await cluster.AskAsync("rebalance drain osd.0");
        await cluster.UntilTextAsync("rebalance plan", "osd.0 (drained)");
        await cluster.AskAsync("module mode rebalance act");

        await cluster.AskAsync("rebalance stop");

        await cluster.UntilTextAsync("module job ls", "cancelled (observed)");
        Assert.DoesNotContain("(drained)", await cluster.AskAsync("rebalance plan"), StringComparison.Ordinal);
        await cluster.AskAsync("rebalance drain osd.1");
        await cluster.UntilTextAsync("config dump", "mgrp_drained");
        Assert.DoesNotContain("osd.0", await cluster.AskAsync("config dump"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Printed_commands_drain_and_hold_without_a_job_and_their_reverse_restores_the_upmaps()
    {
        await using var cluster = await StartClusterAsync();
        await cluster.AskAsync("osd pool create empty 1");
        var reverse = await RunAsync("drain osd.0 --reverse");
        await ApplyAsync(await RunAsync("drain osd.0 --commands"));
        var moving = await CountUpmapsAsync(cluster);
        Assert.Contains("osd.0 (drained)", await RunAsync("plan"), StringComparison.Ordinal);

        Assert.Equal("", await RunAsync("hold --pool empty --commands"));
        Assert.InRange((await RunAsync("hold osd.0 --commands")).Count(static letter => letter == '\n'), moving - 1, moving);
        await ApplyAsync(reverse);

        Assert.InRange(moving, 1, 100);
        Assert.Equal(0, await CountUpmapsAsync(cluster));
        Assert.DoesNotContain("(drained)", await RunAsync("plan"), StringComparison.Ordinal);

        async Task<string> RunAsync(string command)
        {
            var run = await Eventually.SeeAsync(
                () => Mgrp.RunAsync(cluster.Folder, ["run", "-c", cluster.Dev.Directory.Conf, "rebalance", .. command.Split(' ')]),
                static run => run.ExitCode == 0,
                command,
                Token);
            return run.Output;
        }

        Task ApplyAsync(string lines) =>
            Task.WhenAll(lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => cluster.AskAsync(line["ceph ".Length..])));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Hold_after_a_change_of_the_failure_domain_leaves_only_the_necessary_moves_and_fails()
    {
        await using var cluster = await StartWithModuleAsync();
        var hosts = (await cluster.JsonAsync("osd tree"))["nodes"]!.AsArray().Where(static node => $"{node!["type"]}" == "host").ToList();
        Dictionary<int, int> rackOf = [];
        foreach (var (index, host) in hosts.Index())
        {
            await cluster.AskAsync($"osd crush move {host!["name"]} root=default rack=r{index % 3}");
            host["children"]!.AsArray().GetValues<int>().ToList().ForEach(osd => rackOf[osd] = index % 3);
        }

        await cluster.AskAsync("osd crush rule create-replicated racks default rack");
        await cluster.AskAsync("osd pool set rbd crush_rule racks");

        var hold = await cluster.SayAsync("rebalance hold --pool rbd");

        var pgs = (await cluster.JsonAsync("pg ls-by-pool rbd"))["pg_stats"]!.AsArray();
        var necessary = pgs.Sum(pg => 3 - pg!["acting"]!.AsArray().GetValues<int>().DistinctBy(osd => rackOf[osd]).Count());
        Assert.Equal(-16, hold.Code);
        Assert.Contains($"will still move ({necessary} shards", hold.OutputText, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_drain_keeps_its_limits_through_a_failover_a_reload_and_a_monitor_outage_and_is_not_undone_by_balancing()
    {
        await using var cluster = await StartWithModuleAsync();
        await cluster.AskAsync("rebalance drain osd.0");
        await cluster.AskAsync("rebalance start --continuous");
        await cluster.UntilTextAsync("rebalance status", "2 PGs moving");

        await cluster.FailOverAsync("rebalance");
        await AssertStillTwoMovesAsync(cluster);
        await cluster.AskAsync("module reload rebalance");
        await AssertStillTwoMovesAsync(cluster);
        await cluster.Dev.Monitors.StopAsync("mon.a", Token);
        await cluster.Dev.Monitors.StartAsync("mon.a", Token);
        await AssertStillTwoMovesAsync(cluster);

        await cluster.SetOptionAsync("rebalance", "max_backfills", 100);
        await FinishBackfillAsync(cluster);
        await cluster.UntilTextAsync("rebalance status", "Draining osd.0: done");
        await cluster.UntilTextAsync("rebalance status", "continuously: running\n  no further move");
        Assert.Equal(0, await CountPgsOfFirstOsdAsync(cluster));
        Assert.Contains("nothing to move", await cluster.AskAsync("rebalance plan"), StringComparison.Ordinal);

        await cluster.AskAsync("rebalance undrain 0");
        await cluster.AskAsync("module job resume rebalance balance");
        await Eventually.SeeAsync(() => CountPgsOfFirstOsdAsync(cluster), static pgs => pgs > 0, "osd.0 is filled again", Token);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Commands_refuse_bad_requests_and_a_job_obeys_its_options_and_can_be_stopped()
    {
        await using var cluster = await StartWithModuleAsync();
        await AssertRefusedAsync(cluster, "drain nowhere", "no OSD or CRUSH bucket 'nowhere'");
        await AssertRefusedAsync(cluster, "drain default", "does not fit");
        await AssertRefusedAsync(cluster, "start --pool nowhere", "'nowhere' does not exist");
        await AssertRefusedAsync(cluster, "start --continuous --max-bytes 1T", "cannot be combined");
        await cluster.AskAsync("osd set-require-min-compat-client jewel");
        await AssertRefusedAsync(cluster, "hold", "ceph osd set-require-min-compat-client luminous");
        await AssertRefusedAsync(cluster, "start", "ceph osd set-require-min-compat-client luminous");
        await cluster.AskAsync("osd set-require-min-compat-client luminous");
        await cluster.AskAsync("rebalance hold");
        await cluster.AskAsync("rebalance drain osd.0 --dry-run");
        Assert.Equal("No job has been started.\n", await cluster.AskAsync("rebalance status"));

        await cluster.AskAsync("osd set norebalance");
        await cluster.AskAsync("rebalance drain osd.0");
        await AssertRefusedAsync(cluster, "drain osd.1", "has not finished");
        await cluster.AskAsync("osd set-require-min-compat-client jewel");
        await cluster.UntilTextAsync("rebalance status", "upmaps are not allowed");
        await cluster.AskAsync("osd set-require-min-compat-client luminous");
        await cluster.AskAsync("osd unset norebalance");
        await cluster.UntilTextAsync("rebalance status", "2 PGs moving");
        var hour = DateTime.UtcNow.Hour; // In Tokyo, that was nine hours ago.
        await cluster.MgrpCephAsync("config", "set", "mgr", "mgr/rebalance/window", $"{hour}:00-{hour}:30 Asia/Tokyo");
        await cluster.UntilTextAsync("rebalance status", "waiting for the time window");
        await cluster.SetOptionAsync("rebalance", "window", "night");
        await cluster.UntilTextAsync("health detail", "window is 'night'");
        await cluster.AskAsync("config rm mgr mgr/rebalance/window");
        await cluster.AskAsync("rebalance stop");
        var stopped = await cluster.UntilTextAsync("rebalance status", ": cancelled");
        Assert.DoesNotContain("Drained", stopped.OutputText, StringComparison.Ordinal);
        Assert.StartsWith("Pinned 2 PGs", await cluster.AskAsync("rebalance hold"), StringComparison.Ordinal);
        Assert.StartsWith("Pinned 0 PGs", await cluster.AskAsync("rebalance hold"), StringComparison.Ordinal);
        Assert.Equal(0, await CountUpmapsAsync(cluster));

        await FinishBackfillAsync(cluster);
        await cluster.AskAsync("rebalance start --max-bytes 500G");
        await cluster.UntilTextAsync("rebalance status", "fits in --max-bytes");
        var job = await cluster.JsonAsync("module job show rebalance balance");
        Assert.InRange((long)job["state"]!["max_bytes"]!, 0, 499L << 30);
        Assert.DoesNotContain("balancer status", await cluster.AskAsync("module actions rebalance"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task In_a_sidecar_an_observed_job_is_blocked_and_an_acting_one_finishes_after_a_restart()
    {
        await using var cluster = await StartClusterAsync();
        await using (await StartSidecarAsync())
        {
            await UntilAsync("mgr module enable rebalance");
            await UntilAsync("config set mgr mgr/rebalance/interval 1");
            await UntilAsync("config set mgr mgr/rebalance/max_backfills 100");
            await UntilAsync("rebalance start");
            await UntilAsync("rebalance status", "module mode rebalance act");
            Assert.Equal(0, await CountUpmapsAsync(cluster));
            var stop = await cluster.MgrpCephAsync("--dir", "side", "rebalance", "stop");
            Assert.Contains("run 'module job cancel rebalance balance'", stop.Everything, StringComparison.Ordinal);
            await UntilAsync("module job cancel rebalance balance --force");

            await UntilAsync("module mode rebalance act");
            await UntilAsync("rebalance drain osd.0");
            await cluster.UntilTextAsync("pg stat", "remapped");
        }

        await using var restarted = await StartSidecarAsync();
        await FinishBackfillAsync(cluster);
        await UntilAsync("rebalance status", "Draining osd.0: done");
        Assert.Equal(0, await CountPgsOfFirstOsdAsync(cluster));

        Task<DevPrompt> StartSidecarAsync() =>
            DevPrompt.StartAsync(Mgrp.StartInfo(cluster.Folder, "sidecar", "--dir", "side", "-c", cluster.Dev.Directory.Conf), Token);

        Task UntilAsync(string command, string text = "") => Eventually.SeeAsync(
            () => cluster.MgrpCephAsync(["--dir", "side", .. command.Split(' ')]),
            run => run.ExitCode == 0 && run.Output.Contains(text, StringComparison.Ordinal),
            $"'{command}' prints '{text}'",
            Token);
    }

    private static Task<InProcessCluster> StartClusterAsync() =>
        InProcessCluster.StartAsync(
            static options => options with { Managers = 2, IsHeld = false, Osds = 24, Pgs = 256, BackfillSpeed = 0 });

    private static async Task<InProcessCluster> StartWithModuleAsync()
    {
        var cluster = await StartClusterAsync();
        await cluster.PresetOptionAsync("rebalance", "interval", "1");
        await cluster.EnableAsync("rebalance");
        return cluster;
    }

    private static async Task FinishBackfillAsync(InProcessCluster cluster) =>
        await ((ReplicaStorage)cluster.Dev.Storage).Fleet.SetBackfillSpeedAsync(double.PositiveInfinity);

    private static async Task AssertRefusedAsync(InProcessCluster cluster, string command, string reason)
    {
        var result = await cluster.SayAsync($"rebalance {command}");
        Assert.True(!result.IsSuccess && result.Status.Contains(reason, StringComparison.Ordinal), $"{command}: {result.Status}");
    }

    /// <summary>Waits until the drain has planned again and could have started further moves.</summary>
    private static async Task AssertStillTwoMovesAsync(InProcessCluster cluster)
    {
        var before = await CountStepsAsync();
        await Eventually.SeeAsync(CountStepsAsync, steps => steps > before + 2, "the drain continues", Token);
        await cluster.UntilTextAsync("rebalance status", "max_backfills is reached");
        Assert.Equal(2, await CountUpmapsAsync(cluster));

        async Task<int> CountStepsAsync() =>
            (int)JsonNode.Parse((await cluster.UntilTextAsync("module job show rebalance drain", "steps")).OutputText)!["steps"]!;
    }

    private static async Task<int> CountUpmapsAsync(InProcessCluster cluster) =>
        (await cluster.JsonAsync("osd dump"))["pg_upmap_items"]!.AsArray().Count;

    private static async Task<int> CountPgsOfFirstOsdAsync(InProcessCluster cluster)
    {
        var pgs = (await cluster.JsonAsync("pg dump pgs_brief"))["pg_stats"]!.AsArray();
        return pgs.Count(static pg => pg!["acting"]!.AsArray().GetValues<int>().Contains(0));
    }
}
