using System.Text.Json.Nodes;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services.Config;

/// <summary>What <c>config set mon …</c> does to the monitors themselves.</summary>
public sealed class MonitorsOwnOptionsTests
{
    [Fact]
    public void An_option_applies_to_every_running_monitor_until_it_is_removed()
    {
        var cluster = new TestQuorum(3).Start();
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
    [InlineData(ConfigLevel.Default, 2)]
    [InlineData(ConfigLevel.Startup, 2)]
    [InlineData(ConfigLevel.File, 1)]
    [InlineData(ConfigLevel.Environment, 1)]
    [InlineData(ConfigLevel.CommandLine, 1)]
    public void Config_set_overrides_only_defaults_and_the_o_flag_while_tell_overrides_everything(ConfigLevel level, int afterConfigSet)
    {
        var cluster = Start(MonitorSettings.Unset.With(level, "mon_data_avail_warn", "1"));
        Assert.Equal(1, cluster.Leader.Context.Options.DataAvailableWarn);

        cluster.Connect("a").Run("config set", "who", "mon", "name", "mon_data_avail_warn", "value", "2");
        Assert.Equal(afterConfigSet, cluster.Leader.Context.Options.DataAvailableWarn);

        cluster.Tell("a", "config set mon_data_avail_warn 3");
        Assert.Equal(3, cluster.Leader.Context.Options.DataAvailableWarn);

        cluster.Tell("a", "config unset mon_data_avail_warn");
        Assert.Equal(afterConfigSet, cluster.Leader.Context.Options.DataAvailableWarn);
    }

    [Fact]
    public void Config_set_cannot_allow_pool_deletion_that_the_config_file_forbids()
    {
        var client = Start(MonitorSettings.Unset.With(ConfigLevel.File, "mon_allow_pool_delete", "false")).Connect("a");
        client.Run("osd pool create", "pool", "p");

        client.Run("config set", "who", "mon", "name", "mon_allow_pool_delete", "value", "true");

        var refused = client.Run(new Dictionary<string, object>
        {
            ["prefix"] = "osd pool delete", ["pool"] = "p", ["pool2"] = "p", ["yes_i_really_really_mean_it"] = true,
        });
        Assert.StartsWith("pool deletion is disabled", refused.Status, StringComparison.Ordinal);
    }

    [Fact]
    public void A_setting_that_is_invalid_or_has_no_effect_is_logged_once_and_marked_in_config_diff()
    {
        var cluster = Start(MonitorSettings.Unset.With(ConfigLevel.File, "mon_allow_pool_delete", "yes"));
        var client = cluster.Connect("a");

        client.Run("config set", "who", "mon", "name", "paxos_min", "value", "600");
        client.Run("config set", "who", "mon", "name", "mon_lease", "value", "3");
        client.Run("config set", "who", "mon", "name", "mon_allow_pool_delete", "value", "true");
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Collection(
            cluster.Leader.Reports.Where(static line => line.Contains('_', StringComparison.Ordinal)),
            static line => Assert.Matches("^ceph.conf: ignoring mon_allow_pool_delete = 'yes'", line),
            static line => Assert.Equal("monitor configuration database: paxos_min has no effect on the mgrp monitor", line),
            static line => Assert.Matches("mon_lease has no effect here: .* only at startup", line));
        var diff = JsonNode.Parse(cluster.Tell("a", "config diff"))!["diff"]!;
        Assert.Equal("has no effect on the mgrp monitor", (string?)diff["paxos_min"]!["note"]);
        Assert.Equal("true", (string?)diff["mon_allow_pool_delete"]!["final"]);
        Assert.Single(diff["mon_allow_pool_delete"]!["invalid"]!.AsArray());
    }

    [Theory]
    [InlineData("1e300")]
    [InlineData("9223372036854775807")]
    [InlineData("-9223372036854775807")]
    [InlineData("0")]
    [InlineData("nan")]
    [InlineData("nonsense")]
    public void No_option_value_crashes_a_monitor(string value)
    {
        var cluster = new TestQuorum(1).Start();
        var client = cluster.Connect("a");
        client.Run("osd new", "uuid", "3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0aa");
        foreach (var name in MonitorKeys.All.Keys.Select(static key => key.Name))
        {
            client.Run(new Dictionary<string, object>
            {
                ["prefix"] = "config set", ["who"] = "mon", ["name"] = name, ["value"] = value, ["force"] = true,
            });
        }

        cluster.Pass(TimeSpan.FromSeconds(5));

        // The default rule and pgp_num may be ones that no pool can have. That is an error of the command.
        Assert.Contains(client.Run("osd pool create", "pool", "p").Code, (int[])[0, -2, -34]);
        client.Run("config rm", "who", "mon", "name", "osd_pool_default_crush_rule");
        client.Run("config rm", "who", "mon", "name", "osd_pool_default_pgp_num");
        Assert.Equal(0, client.Run("osd pool create", "pool", "p").Code);
        Assert.Equal(0, client.Run("health").Code);
    }

    private static TestQuorum Start(ConfigSnapshot config) =>
        new TestQuorum(1, options: MonitorSettings.Apply(new MonitorOptions(), config)).Start();
}
