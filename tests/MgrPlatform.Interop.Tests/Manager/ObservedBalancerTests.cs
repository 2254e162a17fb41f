using System.Text.Json.Nodes;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Ceph's unchanged balancer in observe mode, on a real cluster with uneven PGs.</summary>
[Trait("matrix", "full")]
public sealed class ObservedBalancerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_observed_balancer_lists_its_upmaps_and_changes_no_map_until_it_may_act()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        using var modules = TheirModules.Only(CephRelease.Pacific, "balancer", "pg_autoscaler", "progress", "volumes");
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 3, HasFileSystem = false, HasAllModules = false }, Token);
        await cluster.AskAsync("osd set-require-min-compat-client luminous", Token);
        await cluster.AskAsync("balancer off", Token);
        await cluster.AskAsync("config set mgr mgr/balancer/upmap_max_deviation 1", Token);
        await cluster.AskAsync("config set mgr mgr/balancer/sleep_interval 1", Token);
        await cluster.AskAsync("osd pool create uneven 64 64 --autoscale-mode=off", Token);
        await cluster.UntilCleanAsync(Token);
        await using var manager = await ManagerProcess.StartAsync(
            cluster, "y", Token, "--plugin-path", modules.Folder, "--python", "/usr/bin/python3");
        await manager.UntilStandbyAsync(Token);
        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await manager.UntilAvailableAsync(Token);
        await cluster.UntilDoneAsync("balancer mode upmap", Token);
        await cluster.UntilCleanAsync(Token);

        var refused = await cluster.CephAsync("module mode volumes observe", Token);
        Assert.Contains("it uses its own librados connection", refused.Everything, StringComparison.Ordinal);
        await cluster.AskAsync("module mode balancer observe", Token);
        var before = await cluster.AskAsync("osd dump", Token);
        await cluster.AskAsync("balancer on", Token);

        // A second round proves that the balancer took the first for a success and went on.
        var observed = await Eventually.SeeAsync(
            () => ActionsAsync(cluster, "balancer"),
            static actions => actions.Select(static action => $"{action["time"]}"[..19]).Distinct().Count() > 2,
            "the balancer has planned several times",
            Token);
        Assert.All(observed, static action => Assert.Matches(
            @"^serve observed osd pg-upmap-items pgid=\d+\.\w+ id=\[\d", $"{action["trigger"]} {action["result"]} {action["command"]}"));
        Assert.Equal(before, await cluster.AskAsync("osd dump", Token));
        Assert.DoesNotContain("pg_upmap_items", before, StringComparison.Ordinal);

        await cluster.AskAsync("module mode balancer act", Token);
        var all = await Eventually.SeeAsync(
            () => ActionsAsync(cluster, "balancer"), static actions => $"{actions[^1]["result"]}" == "ok", "the upmaps are sent", Token);
        var after = await cluster.AskAsync("osd dump", Token);
        var pg = $"{all[^1]["command"]}".Split(' ')[2]["pgid=".Length..];
        Assert.Contains($"pg_upmap_items {pg} ", after, StringComparison.Ordinal);
        await cluster.UntilOutputAsync("log last 1000 info audit", "module='balancer' trigger=.serve. cmd=.osd pg-upmap-items", Token);
        var table = await cluster.AskAsync("module actions balancer", Token);
        TestContext.Current.TestOutputHelper!.WriteLine($"{before.Split('\n')[0]}, then {after.Split('\n')[0]}\n{table}");

        await cluster.AskAsync("module mode pg_autoscaler observe", Token);
        await cluster.AskAsync("config set mgr mgr/pg_autoscaler/sleep_interval 1", Token);
        await cluster.AskAsync("osd pool create small 1 1 --autoscale-mode=on", Token);
        await cluster.AskAsync("module reload pg_autoscaler", Token);
        await cluster.UntilOutputAsync("module actions pg_autoscaler", "observed +osd pool set pool=small var=pg_num", Token);
        Assert.Equal("pg_num: 1", (await cluster.AskAsync("osd pool get small pg_num", Token)).Trim());
    }

    private static async Task<List<JsonNode>> ActionsAsync(RealCluster cluster, string module) =>
        [.. JsonNode.Parse(await cluster.AskAsync($"module actions {module} 500 -f json", Token))!.AsArray().OfType<JsonNode>()];
}
