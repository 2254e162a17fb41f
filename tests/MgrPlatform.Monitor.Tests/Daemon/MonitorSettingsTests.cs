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
    public void A_switch_is_written_as_in_cephs_configuration(string setting, bool expected)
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
    public void The_command_line_takes_what_config_set_takes(string name, string value)
    {
        Assert.True(ConfigValue.TryParse(ConfigSchema.Find(name)!, value, out var stored, out var error), error);

        Assert.True(Defaults.TryApply($"{name}={value}", out var changed, out error), error);

        Assert.NotEqual(Defaults.Monitor, changed.Monitor with { Given = [] });
        Assert.Equal(MonitorSettings.Apply(Defaults.Monitor, [KeyValuePair.Create(name, stored)]), changed.Monitor with { Given = [] });
    }

    [Fact]
    public void Every_setting_is_an_option_of_ceph() =>
        Assert.All(MonitorSettings.Names, static name => Assert.NotNull(ConfigSchema.Find(name)));

    [Theory]
    [InlineData("mon_allow_pool_delete=perhaps", "'mon_allow_pool_delete=perhaps': the value must be a number, 'true' or 'false'")]
    [InlineData("mon_lease=true", "'mon_lease=true': the value must be a number")]
    public void What_is_no_value_is_refused_with_what_would_be(string setting, string expected)
    {
        Assert.False(Defaults.TryApply(setting, out _, out var error));
        Assert.Equal(expected, error);
    }
}
