using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Configuration.Tests;

public sealed class ConfigSnapshotTests
{
    private static readonly ConfigSnapshot Monitor = new(MonitorKeys.AsCeph, new EntityName(EntityType.Monitor, "a"), "site");

    public static TheoryData<string> Programs => ["client", "manager", "monitor"];

    [Fact]
    public void The_highest_level_wins_in_whatever_order_the_levels_arrive()
    {
        foreach (var first in Enum.GetValues<ConfigLevel>())
        {
            foreach (var second in Enum.GetValues<ConfigLevel>().Where(level => level != first))
            {
                var config = Monitor.With(first, "mon_data_avail_warn", "1").With(second, "mon_data_avail_warn", "2");

                Assert.Equal(first > second ? 1 : 2, config.Get(MonitorKeys.DataAvailableWarn));
            }
        }
    }

    [Fact]
    public void An_invalid_value_is_skipped_and_the_next_level_applies()
    {
        var config = Monitor
            .With(ConfigLevel.Monitor, "mon_max_pg_per_osd", "1K")
            .With(ConfigLevel.File, [new("mon_max_pg_per_osd", "many")], static _ => "site.conf, line 3");

        Assert.Equal(1000u, config.Get(MonitorKeys.MaxPgPerOsd));
        Assert.Equal(
            "site.conf, line 3: ignoring mon_max_pg_per_osd = 'many': the value must be a whole number from 0, such as 250 or 10K",
            Assert.Single(config.Problems).Message);
    }

    [Fact]
    public void A_value_that_only_a_later_release_accepts_is_valid()
    {
        Assert.DoesNotContain("btree", OptionSchema.Of(Release.Pacific).Find("bluestore_allocator")!.Choices);

        Assert.Equal("btree", Monitor.With(ConfigLevel.Monitor, "bluestore_allocator", "btree").Find("bluestore_allocator"));
    }

    [Fact]
    public void A_float_is_shown_with_six_decimals_and_used_exactly()
    {
        var config = Monitor.With(ConfigLevel.File, "mon_osd_min_in_ratio", "0.1234567");

        Assert.Equal(("0.123457", 0.1234567), (config.Find("mon_osd_min_in_ratio"), config.Get(MonitorKeys.MinInRatio)));
    }

    [Fact]
    public void Defaults_are_specific_to_the_program_and_have_their_variables_expanded()
    {
        Assert.Equal("1.000000", Monitor.Find("mon_lease"));
        Assert.Equal("/var/lib/ceph/mon/site-a/keyring", Monitor.Find("keyring"));
        Assert.Equal("61", Monitor.Find("rbd_default_features"));
        Assert.Null(Monitor.Find("no_such_option"));
    }

    [Fact]
    public void A_value_that_refers_to_itself_many_times_stays_small()
    {
        var config = Monitor.With(ConfigLevel.Monitor, "log_stderr_prefix", string.Concat(Enumerable.Repeat("$log_stderr_prefix ", 50)));

        Assert.InRange(config.Find("log_stderr_prefix")!.Length, 1, 100_000);
    }

    [Fact]
    public void The_same_settings_again_return_the_same_snapshot()
    {
        var config = Monitor.With(ConfigLevel.Monitor, [new("mon_lease", "3")]);

        Assert.Same(config, config.With(ConfigLevel.Monitor, [new("mon_lease", "3")]));
        Assert.Null(config.With(ConfigLevel.Monitor, []).FindSet("mon_lease"));
    }

    [Theory]
    [InlineData(ConfigLevel.File, "paxos_min", "600", true)]
    [InlineData(ConfigLevel.File, "paxos_min", "500", false)]
    [InlineData(ConfigLevel.File, "ms_tcp_nodelay", "false", true)]
    [InlineData(ConfigLevel.File, "osd_memory_target", "8G", false)]
    [InlineData(ConfigLevel.File, "mon_pg_warn_min_objects", "5", false)]
    [InlineData(ConfigLevel.File, "mon_host", "10.0.0.1", false)]
    [InlineData(ConfigLevel.File, "ms_mon_service_mode", "secure", false)]
    [InlineData(ConfigLevel.Monitor, "ms_mon_service_mode", "secure", true)]
    public void A_setting_that_only_ceph_mon_obeys_is_reported(
        ConfigLevel level, string name, string text, bool isReported) =>
        Assert.Equal(isReported ? 1 : 0, ConfigReport.Notices(Monitor.With(level, name, text)).Count);

    [Fact]
    public void Every_monitor_and_manager_option_is_either_obeyed_or_reported()
    {
        var families = new[] { Release.Pacific, Release.Reef, Release.Tentacle }
            .SelectMany(static release => OptionSchema.Of(release).All)
            .Select(static option => option.Name)
            .Where(static name => ObeyedOptions.HasPrefix(name, "mon_", "osd_pool_default_", "mgr_", "ms_", "paxos_"));

        Assert.All(families, static name => Assert.True(MonitorKeys.All.IsExpected(name) || ManagerKeys.All.IsExpected(name), name));
    }

    [Theory]
    [MemberData(nameof(Programs))]
    public void Every_key_is_an_option_of_ceph_or_has_mgrps_prefix(string program)
    {
        var obeyed = program switch { "client" => ClientKeys.All, "manager" => ManagerKeys.AsCeph, _ => MonitorKeys.AsCeph };

        Assert.All(obeyed.Keys, static key => Assert.True(
            OptionSchema.FindInAnyRelease(key.Name) is not null || key.Name.StartsWith("mgrp_", StringComparison.Ordinal), key.Name));
    }
}
