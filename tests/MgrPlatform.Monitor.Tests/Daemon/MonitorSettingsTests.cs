using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Mkfs;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class MonitorSettingsTests
{
    private static readonly MonitorDaemonOptions Defaults = new() { Name = "a", Directory = new MonitorDirectory("unused") };

    [Theory]
    [InlineData("mon_allow_pool_delete=true", true)]
    [InlineData("mon_allow_pool_delete=1", true)]
    [InlineData("mon_allow_pool_delete=false", false)]
    public void Booleans_are_parsed_as_in_the_Ceph_configuration(string setting, bool expected)
    {
        Assert.True(Defaults.TryApply(setting, out var changed, out var error), error);
        Assert.Equal(expected, changed.Monitor.Osds.AllowPoolDelete);
    }

    [Theory]
    [InlineData("mon_allow_pool_delete", "True")]
    [InlineData("mon_data_size_warn", "2G")]
    [InlineData("mon_max_pool_pg_num", "4K")]
    [InlineData("mon_mgr_beacon_grace", "2m")]
    [InlineData("osd_pool_default_pg_autoscale_mode", "warn")]
    public void The_command_line_accepts_the_same_values_as_config_set(string name, string value)
    {
        Assert.True(ConfigValue.TryParse(ConfigSchema.Find(name)!, value, out var stored, out var error), error);

        Assert.True(Defaults.TryApply($"{name}={value}", out var changed, out error), error);

        var configured = MonitorSettings.Apply(Defaults.Monitor, MonitorSettings.Unset.With(ConfigLevel.Monitor, name, stored));
        Assert.NotEqual(Defaults.Monitor, Properties(changed.Monitor));
        Assert.Equal(Properties(configured), Properties(changed.Monitor));

        static MonitorOptions Properties(MonitorOptions options) =>
            options with { Config = MonitorSettings.Unset, Osds = options.Osds with { Config = MonitorSettings.Unset } };
    }

    [Fact]
    public void The_command_line_takes_fractions_where_ceph_has_whole_numbers()
    {
        var options = Defaults;
        foreach (var setting in "mon_lease=0.5 mon_tick_interval=0.25 mon_mgr_beacon_grace=1.5 mon_data_avail_warn=2.5".Split(' '))
        {
            Assert.True(options.TryApply(setting, out options, out var error), error);
        }

        Assert.Equal(0.5, options.Quorum.Lease.TotalSeconds);
        Assert.Equal(0.25, options.Monitor.TickInterval.TotalSeconds);
        Assert.Equal(1.5, options.Monitor.ManagerBeaconGrace.TotalSeconds);
        Assert.Equal(2, options.Monitor.DataAvailableWarn);
    }

    [Fact]
    public void The_quorum_has_the_defaults_that_config_get_shows() => Assert.Equal(
        (MonitorKeys.Lease.Default, MonitorKeys.ElectionTimeout.Default, MonitorKeys.ProbeTimeout.Default),
        (Defaults.Quorum.Lease, Defaults.Quorum.ElectionTimeout, Defaults.Quorum.ProbeTimeout));

    [Theory]
    [InlineData("mon_allow_pool_delete=perhaps", "'mon_allow_pool_delete=perhaps': the value must be a number, 'true' or 'false'")]
    [InlineData("mon_lease=true", "'mon_lease=true': the value must be a number")]
    public void An_invalid_value_is_refused_with_the_expected_form(string setting, string expected)
    {
        Assert.False(Defaults.TryApply(setting, out _, out var error));
        Assert.Equal(expected, error);
    }
}
