using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Quorum;

/// <summary>The first and the worst day of a cluster's monitors, with the words that the operators' guide has for them.</summary>
public sealed class LostMonitorsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task One_monitor_grows_to_three_and_is_recovered_alone_after_the_others_are_lost()
    {
        await using var monitors = await MonitorProcesses.StartAsync(1);
        var folder = Path.GetDirectoryName(monitors.Keyring)!;
        await AddAsync(monitors, "b", "a");
        await AddAsync(monitors, "c", "a", "b");
        await SetAsync(monitors, "three");

        foreach (var name in (string[])["b", "c"])
        {
            await monitors.KillAsync(name);
            monitors.Wipe(name);
        }

        // It says how it is without a quorum, and that it is not to be touched while it runs.
        await Eventually.SeeAsync(
            async () => (await Mgrp.RunAsync(folder, "ceph", "daemon", Path.Combine(folder, "a", "mon.asok"), "mon_status")).Everything,
            static status => status.Contains("\"state\": \"probing\"", StringComparison.Ordinal),
            $"mon.a says that it looks for the others; the monitors say\n{monitors.Log}",
            Token);
        var refused = await Mgrp.RunAsync(folder, "mon", "map", "--data", "a", "--keep", "a");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("is this monitor already running?", refused.Everything, StringComparison.Ordinal);

        await monitors.SignalAsync("a", "TERM");
        Assert.Equal(0, await monitors.ExitAsync("a"));
        var kept = await Mgrp.RunAsync(folder, "mon", "map", "--data", "a", "--keep", "a");
        Assert.True(kept.ExitCode == 0, kept.Everything);
        Assert.Contains("Removed from the monmap: mon.b, mon.c.", kept.Everything, StringComparison.Ordinal);
        monitors.Start("a");
        await monitors.UntilQuorumAsync("a");
        await using (var client = await monitors.ConnectAsync("a"))
        {
            Assert.Equal("three", await client.DoAsync("config-key get", "key", "written by"));
        }

        await AddAsync(monitors, "b", "a");
        await SetAsync(monitors, "two");
    }

    private static async Task SetAsync(MonitorProcesses monitors, string value)
    {
        await using var client = await monitors.ConnectAsync();
        await client.DoAsync("config-key set", "key", "written by", "val", value);
    }

    /// <summary>The map first, then the store, then the process.</summary>
    private static async Task AddAsync(MonitorProcesses monitors, string name, params string[] others)
    {
        await using (var client = await monitors.ConnectAsync("a"))
        {
            await client.DoAsync("mon add", "name", name, "addr", monitors.Announce(name));
        }

        await monitors.MakeAsync(name);
        monitors.Start(name);
        await monitors.UntilQuorumAsync([.. others, name]);
    }
}
