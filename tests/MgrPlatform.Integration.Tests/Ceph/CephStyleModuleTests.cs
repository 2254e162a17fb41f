using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Ceph;

/// <summary>Plugin folders as authors of three ages of Ceph wrote them, side by side in one manager.</summary>
public sealed class CephStyleModuleTests
{
    [Fact]
    public async Task A_module_written_for_Kraken_handles_commands()
    {
        await using var cluster = await StartAsync("kraken_style");

        Assert.Equal("3\n", await cluster.AskAsync("kraken count"));
        Assert.Equal("3\n", await cluster.AskAsync("kraken count in"));
        Assert.Equal(3, JsonNode.Parse(await cluster.AskAsync("kraken ask"))!["num_osds"]!.GetValue<int>());
        await cluster.UntilTextAsync("kraken notified", "kraken-tag");
        Assert.Equal("one\n", await cluster.AskAsync("kraken remember one"));
        Assert.Equal("one two\n", await cluster.AskAsync("kraken remember two"));

        var refused = await cluster.SayAsync("kraken refuse");
        Assert.Equal((-Errno.Busy, "the kraken sleeps"), (refused.Code, refused.Status));
    }

    [Fact]
    public async Task A_module_written_for_Reef_handles_commands_and_sees_option_changes_immediately()
    {
        await using var cluster = await StartAsync("reef_style");

        // The manager fetches the daemons' metadata in the background, and publishes it with its next tick.
        await Eventually.SeeAsync(
            async () => (await cluster.JsonAsync("reef hosts")).AsObject(),
            static hosts => hosts.ContainsKey("node-001") && hosts.Sum(static host => host.Value!.GetValue<int>()) > 3,
            "the hosts include node-001 and have more than three daemons",
            TestContext.Current.CancellationToken);
        Assert.Equal(-Errno.NotFound, (await cluster.SayAsync("reef hosts nosuch")).Code);

        Assert.Equal("2\n", await cluster.AskAsync("reef thresholds"));
        await cluster.SetOptionAsync("reef_style", "threshold", 4);
        await cluster.UntilAsync("reef thresholds", result => result.OutputText == "2 4\n", "config_notify has come, once");
        var wrong = await cluster.SayAsync("config set mgr mgr/reef_style/threshold 40");
        Assert.Equal(-Errno.Invalid, wrong.Code);
        Assert.Contains("exceeds maximum 10", wrong.Status, StringComparison.Ordinal);

        await cluster.AskAsync("reef judge 3");
        var health = await cluster.UntilTextAsync("health detail", "REEF_TOO_FEW");
        Assert.Contains("    3 < 4", health.OutputText, StringComparison.Ordinal);
        await cluster.UntilTextAsync("status", "3 OSDs are too few");
        await cluster.AskAsync("reef judge 5");
        await cluster.UntilNotTextAsync("health detail", "REEF");
    }

    [Fact]
    public async Task A_module_written_for_Tentacle_handles_commands()
    {
        await using var cluster = await StartAsync("tentacle_style");

        var pools = await cluster.AskAsync("tentacle pools");
        Assert.Contains("fsdata fsmeta", pools, StringComparison.Ordinal);
        Assert.Equal(pools.ToUpperInvariant(), await cluster.AskAsync("tentacle pools --upper"));
        Assert.Equal("v\n", await cluster.AskAsync("tentacle keep k v"));
        Assert.Equal("v", (await cluster.AskAsync("config-key get mgr/tentacle_style/k")).TrimEnd('\n'));
    }

    private static async Task<InProcessCluster> StartAsync(string module)
    {
        var cluster = await InProcessCluster.StartBareAsync(plugins => TestModules.Copy(module, plugins));
        await cluster.EnableAsync(module);
        var info = await cluster.JsonAsync($"module info {module}");
        Assert.StartsWith("unrestricted", info["capabilities"]!.ToString(), StringComparison.Ordinal);
        return cluster;
    }
}
