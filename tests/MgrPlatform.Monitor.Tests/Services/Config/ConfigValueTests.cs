using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Monitor.Tests.Services.Config;

/// <summary>What <c>config set</c> takes and how it keeps it; each line was tried on a monitor of 16.2.15.</summary>
public sealed class ConfigValueTests
{
    [Theory]
    [InlineData("osd_max_backfills", "4K", "4000")]
    [InlineData("osd_max_backfills", "+4", "4")]
    [InlineData("osd_memory_target", "4G", "4294967296")]
    [InlineData("mds_cache_memory_limit", "4KB", "4096")]
    [InlineData("mds_cache_memory_limit", "4Ki", "4096")]
    [InlineData("mgr_tick_period", "2 weeks", "1209600")]
    [InlineData("mgr_tick_period", "1h30m", "5400")]
    [InlineData("mon_lease", "3.5", "3.500000")]
    [InlineData("cephsqlite_lock_renewal_interval", "2000", "2000")]
    [InlineData("public_addr", "10.0.0.1", "10.0.0.1")]
    [InlineData("public_addr", "v2:10.0.0.1:3300", "v2:10.0.0.1:3300")]
    [InlineData("public_addr", "-", "-")]
    [InlineData("public_addrv", "[v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]", "[v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]")]
    [InlineData("debug_mon", "99/99", "99/99")]
    [InlineData("debug_mon", "20/x", "20/x")]
    public void A_value_is_stored_in_canonical_form(string name, string text, string kept)
    {
        Assert.True(ConfigValue.TryParse(Option(name), text, out var value, out var error), error);
        Assert.Equal(kept, value);
    }

    [Theory]
    [InlineData("osd_max_backfills", "-1", "strict_sistrtoll: value should not be negative")]
    [InlineData("osd_max_backfills", "", "strict_sistrtoll: value not specified")]
    [InlineData("osd_max_backfills", "4k", "strict_si_cast: unit prefix not recognized")]
    [InlineData("osd_max_backfills", "4 G", "Expected option value to be integer, got '4 '")]
    [InlineData("osd_max_backfills", "99999999999999999999", "The option value '99999999999999999999' seems to be invalid")]
    [InlineData("osd_max_backfills", "9999999999E", "strict_sistrtoll: value out of range")]
    [InlineData("osd_max_backfills", "9223372036854775807E", "strict_sistrtoll: value out of range")]
    [InlineData("osd_scrub_begin_hour", "25", "Value '25' exceeds maximum 23")]
    [InlineData("osd_scrub_begin_hour", "-1", "Value '-1' is below minimum 0")]
    [InlineData("osd_pool_default_size", "100", "Value '100' exceeds maximum 10")]
    [InlineData("osd_memory_target", "100", "Value '100' is below minimum 939524096")]
    [InlineData("mds_cache_memory_limit", "1.5G", "strict_iecstrtoll: illegal prefix (length > 2)")]
    [InlineData("mds_cache_memory_limit", "4 G", "strict_iecstrtoll: unit prefix not recognized")]
    [InlineData("mon_lease_ack_timeout_factor", "-3", "Value '-3.000000' is below minimum 1.000100")]
    [InlineData("mon_lease", "x", "strict_strtod: expected double, got: 'x'")]
    [InlineData("mgr_tick_period", "m", "expected digit")]
    [InlineData("mgr_tick_period", "5x", "unrecogized unit 'x'")]
    [InlineData("debug_mon", "100", "value must be in range [0, 99]")]
    [InlineData("cephsqlite_lock_renewal_interval", "1s", "Expected a whole number of milliseconds, got '1s'")]
    [InlineData("cephsqlite_lock_renewal_interval", "99", "Value '99' is below minimum 100")]
    [InlineData("public_addr", "host1", "value is not an address such as 10.0.0.1 or v2:10.0.0.1:3300/0")]
    [InlineData("public_addr", "", "value is not an address such as 10.0.0.1 or v2:10.0.0.1:3300/0")]
    [InlineData("debug_mon", "x", "value must take the form N or N/M, where N and M are integers")]
    public void An_invalid_value_is_refused_with_the_Ceph_error_message(string name, string text, string error)
    {
        Assert.False(ConfigValue.TryParse(Option(name), text, out _, out var said));
        Assert.Equal(error, said);
    }

    [Theory]
    [InlineData("0", "Value '0' is below minimum 1")]
    [InlineData("101", "Value '101' exceeds maximum 100")]
    [InlineData("100", "")]
    public void The_limits_that_a_module_declares_are_enforced(string text, string error)
    {
        var declared = new MgrModuleOption { Name = "n", Type = MgrOptionType.UnsignedInteger, Min = "1", Max = "100" };
        var module = new MgrModule("wert", true, "", new Dictionary<string, MgrModuleOption> { ["n"] = declared });
        var option = ConfigSchema.Find("mgr/wert/n", new MgrMap { AvailableModules = [module] })!;

        Assert.Equal(error.Length == 0, ConfigValue.TryParse(option, text, out _, out var said));
        Assert.Equal(error, said);
    }

    [Fact]
    public void An_unknown_subsystem_has_no_debug_option() => Assert.Null(ConfigSchema.Find("debug_nosuch", new MgrMap()));

    [Fact]
    public void An_option_set_through_config_key_applies_immediately()
    {
        var cluster = new TestQuorum(1).Start();
        var client = cluster.Connect("a");

        client.Run("config-key set", "key", "config/osd/osd_max_backfills", "val", "7");
        Assert.Equal("7\n", client.Run("config get", "who", "osd.0", "key", "osd_max_backfills").Output);

        client.Run("config-key rm", "key", "config/osd/osd_max_backfills");
        Assert.Equal("1\n", client.Run("config get", "who", "osd.0", "key", "osd_max_backfills").Output);
    }

    [Fact]
    public void A_key_with_a_value_over_64_KiB_is_not_stored()
    {
        var client = new TestQuorum(1).Start().Connect("a");
        var largest = new string('é', 32 * 1024);

        client.Run("config-key set", "key", "seen", "val", largest);
        var (code, _, _) = client.Run("config-key set", "key", "seen", "val", largest + "x");

        Assert.Equal((-27, largest), (code, client.Run("config-key get", "key", "seen").Output));
    }

    [Fact]
    public void A_config_target_with_an_empty_mask_is_refused()
    {
        var client = new TestQuorum(1).Start().Connect("a");

        Assert.Equal(
            (-22, "unrecognized config target 'osd/'", ""),
            client.Run("config set", "who", "osd/", "name", "osd_max_backfills", "value", "3"));
    }

    private static ConfigOption Option(string name) => ConfigSchema.Find(name, new MgrMap())!;
}
