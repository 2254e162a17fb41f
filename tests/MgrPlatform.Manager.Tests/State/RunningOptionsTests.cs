using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.State;

public sealed class RunningOptionsTests
{
    [Fact]
    public void Modules_get_the_keyring_path_of_the_manager() =>
        Assert.Equal("/var/lib/ceph/mgr/ceph-x/keyring", ConfigViews.Find(Start("").Current, "keyring"));

    [Fact]
    public void Each_configuration_level_overrides_the_lower_ones_as_in_Ceph()
    {
        const string Name = "mgr_stats_period";
        var path = Path.GetTempFileName();
        File.WriteAllText(path, $"[mgr]\n{Name} = 12\n");
        var withoutFile = new CephConfigurationSource
        {
            Name = new EntityName(EntityType.Manager, "x"), Path = "/dev/null", Defaults = new Dictionary<string, string> { [Name] = "10" },
        };
        var withFile = withoutFile with { Path = path };
        var withEnvironment = withFile with { Environment = static name => name == "CEPH_ARGS" ? $"--{Name}=13" : null };
        var withArguments = withEnvironment with { Overrides = new Dictionary<string, string> { [Name] = "14" } };

        Assert.Equal(10, Period(withoutFile, stored: null));
        Assert.Equal(11, Period(withoutFile));
        Assert.Equal(12, Period(withFile));
        Assert.Equal(13, Period(withEnvironment));
        Assert.Equal(14, Period(withArguments));
        Assert.Equal(15, Period(withArguments, told: "15"));
        File.Delete(path);

        static double Period(CephConfigurationSource source, string? stored = "11", string? told = null)
        {
            var options = new RunningOptions(CephConfiguration.Load(source).Snapshot.ForDaemon(ManagerKeys.All));
            options.SetMonitors(stored is null ? [] : [KeyValuePair.Create(Name, stored)]);
            options.Override(Name, told);
            return TermOptions.Server(options.Current, new()).StatsPeriod.TotalSeconds;
        }
    }

    [Fact]
    public void The_manager_and_its_modules_get_values_with_units_as_numbers()
    {
        var config = Start("osd_memory_target = 8G\nmon_pg_warn_min_objects = 20K\nmgr_tick_period = 5s\nmon_max_pg_per_osd = many")
            .Current;

        Assert.Equal(8589934592, (long)ConfigViews.FindTyped(config, "osd_memory_target")!);
        Assert.Equal(250, (long)ConfigViews.FindTyped(config, "mon_max_pg_per_osd")!);
        Assert.Equal(20000, new PgHealthOptions(config).SkewMinObjects);
        Assert.Equal(TimeSpan.FromSeconds(5), TermOptions.TickPeriod(config));
    }

    [Fact]
    public void A_setting_without_effect_is_reported_once()
    {
        var options = Start("");
        List<string> notices = [];
        options.Noticed += notice => notices.Add(notice.Text);

        options.SetMonitors([new("mgr_client_bytes", "1G")]);
        options.SetMonitors([new("mgr_client_bytes", "1G"), new("mgr_stats_period", "9")]);

        Assert.Matches("^monitor configuration database: mgr_client_bytes has no effect", Assert.Single(notices));
    }

    [Fact]
    public void Unencrypted_connections_are_refused_if_the_service_mode_lacks_crc()
    {
        Assert.Contains(ConnectionMode.Crc, TermOptions.Modes(Start("").Current));
        Assert.Equal([ConnectionMode.Secure], TermOptions.Modes(Start("ms_mon_service_mode = secure").Current));
    }

    [Fact]
    public void Config_show_marks_a_stored_value_that_the_manager_reads_only_locally()
    {
        var options = Start("");
        options.SetMonitors([new("ms_mon_cluster_mode", "secure"), new("mgr_stats_period", "9")]);

        Assert.Equal(["ms_mon_cluster_mode"], ConfigViews.ToDaemonOptions(options.Current).Config!.Ignored.Keys);
    }

    [Fact]
    public void Modules_see_neither_the_key_nor_lines_that_are_not_options()
    {
        var config = Start("key = hunter2\nbackup_password = hunter2\nlog_stderr_prefix = $key").Current;

        Assert.DoesNotContain("hunter2", JsonBytes.Text(json => ConfigViews.Write(config, json)), StringComparison.Ordinal);
        Assert.Null(ConfigViews.FindTyped(config, "backup_password"));
    }

    // The values are those of `ceph-conf --show-config-value` in Ceph 16.2.15. The first option is off by default, the second on.
    [Theory]
    [InlineData("True", true, true)]
    [InlineData("TRUE", true, true)]
    [InlineData("2", true, true)]
    [InlineData("-3", true, true)]
    [InlineData("False", false, false)]
    [InlineData("0", false, false)]
    [InlineData("yes", false, true)]
    [InlineData("no", false, true)]
    public void Booleans_are_read_as_ceph_reads_them(string text, bool allowsDelete, bool warns)
    {
        var texts = new Dictionary<string, string> { ["mon_allow_pool_delete"] = text, ["mon_warn_on_pool_no_app"] = text };
        var local = Start(string.Join('\n', texts.Select(static option => $"{option.Key} = {option.Value}")));
        var stored = new RunningOptions();
        stored.SetMonitors(texts);

        foreach (var config in (ConfigSnapshot[])[local.Current, stored.Current])
        {
            Assert.Equal(allowsDelete, ConfigViews.FindTyped(config, "mon_allow_pool_delete")!.GetValue<bool>());
            Assert.Equal(warns ? "true" : "false", config.Find("mon_warn_on_pool_no_app"));
            Assert.Equal(warns, config.Get(ManagerKeys.WarnsOfPoolsWithoutApplication));
        }
    }

    private static RunningOptions Start(string lines)
    {
        var file = CephConfFile.Parse($"[global]\n{lines}\n", "ceph.conf");
        var configuration = CephConfiguration.From(file, new CephConfigurationSource { Name = new EntityName(EntityType.Manager, "x") });
        return new RunningOptions(configuration.Snapshot.ForDaemon(ManagerKeys.All));
    }
}
