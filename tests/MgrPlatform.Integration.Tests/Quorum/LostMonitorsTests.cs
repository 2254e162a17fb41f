using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Integration.Tests.Quorum;

/// <summary>The first and the worst day of a cluster's monitors, with the words that the operators' guide has for them.</summary>
public sealed class LostMonitorsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task One_monitor_grows_to_three_and_is_recovered_alone_after_the_others_are_lost()
    {
        await using var cluster = await MonitorCluster.StartAsync(1);
        var folder = cluster.Folder;
        await AddAsync(cluster, "b", "a");
        await AddAsync(cluster, "c", "a", "b");
        await SetAsync(cluster, "three");

        foreach (var name in (string[])["b", "c"])
        {
            await cluster.Monitors.KillAsync(name);
            cluster.Monitors.Wipe(name);
        }

        // It says how it is without a quorum, and that it is not to be touched while it runs.
        await Eventually.SeeAsync(
            async () => (await Mgrp.RunAsync(folder, "ceph", "daemon", Path.Combine(folder, "a", "mon.asok"), "mon_status")).Everything,
            static status => status.Contains("\"state\": \"probing\"", StringComparison.Ordinal),
            $"mon.a says that it looks for the others; the monitors say\n{cluster.Log}",
            Token);
        var refused = await Mgrp.RunAsync(folder, "mon", "map", "--data", "a", "--keep", "a");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("is this monitor already running?", refused.Everything, StringComparison.Ordinal);

        await cluster.Monitors.SignalAsync("a", "TERM");
        Assert.Equal(0, await cluster.Children.ExitCodeAsync("mon.a"));
        var kept = await Mgrp.RunAsync(folder, "mon", "map", "--data", "a", "--keep", "a");
        Assert.True(kept.ExitCode == 0, kept.Everything);
        Assert.Contains("Removed from the monmap: mon.b, mon.c.", kept.Everything, StringComparison.Ordinal);
        cluster.Monitors.Start("a");
        await cluster.Monitors.UntilQuorumAsync("a");
        await using (var client = await cluster.ConnectAsync("a"))
        {
            Assert.Equal("three", await client.DoAsync("config-key get", "key", "written by"));
        }

        await AddAsync(cluster, "b", "a");
        await SetAsync(cluster, "two");
    }

    private static async Task SetAsync(RealCluster cluster, string value)
    {
        await using var client = await cluster.ConnectAsync();
        await client.DoAsync("config-key set", "key", "written by", "val", value);
    }

    /// <summary>The map first, then the store, then the process.</summary>
    private static async Task AddAsync(RealCluster cluster, string name, params string[] others)
    {
        await using (var client = await cluster.ConnectAsync("a"))
        {
            await client.DoAsync("mon add", "name", name, "addr", cluster.Monitors.Reserve(name));
        }

        await cluster.Monitors.CreateAsync(name);
        cluster.Monitors.Start(name);
        await cluster.Monitors.UntilQuorumAsync([.. others, name]);
    }
}
