using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services.Config;

/// <summary>What <c>config set mon …</c> does to the monitors themselves.</summary>
public sealed class MonitorsOwnOptionsTests
{
    [Fact]
    public void An_option_holds_at_every_monitor_while_it_runs_and_no_longer_than_it_is_set()
    {
        var cluster = new TestCluster(3).Start();
        var client = cluster.Connect("b");

        client.Run("config set", "who", "mon", "name", "mon_mgr_beacon_grace", "value", "7");
        client.Run("config set", "who", "mon.c", "name", "mon_data_avail_warn", "value", "11");
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.All(cluster.Monitors.Values, static monitor => Assert.Equal(7, monitor.Context.Options.ManagerBeaconGrace.TotalSeconds));
        Assert.Equal([30, 30, 11], cluster.Monitors.Values.Select(static monitor => monitor.Context.Options.DataAvailableWarn));

        client.Run("config rm", "who", "mon", "name", "mon_mgr_beacon_grace");
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.All(cluster.Monitors.Values, static monitor => Assert.Equal(30, monitor.Context.Options.ManagerBeaconGrace.TotalSeconds));
    }

    [Theory]
    [InlineData("1e300")]
    [InlineData("9223372036854775807")]
    [InlineData("-9223372036854775807")]
    [InlineData("0")]
    [InlineData("nan")]
    [InlineData("nonsense")]
    public void No_value_of_any_option_ends_a_monitor(string value)
    {
        var cluster = new TestCluster(1).Start();
        var client = cluster.Connect("a");
        client.Run("osd new", "uuid", "3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0aa");
        foreach (var name in MonitorSettings.Names)
        {
            client.Run(new Dictionary<string, object>
            {
                ["prefix"] = "config set", ["who"] = "mon", ["name"] = name, ["value"] = value, ["force"] = true,
            });
        }

        cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal(0, client.Run("osd pool create", "pool", "p").Code);
        Assert.Equal(0, client.Run("health").Code);
    }
}
