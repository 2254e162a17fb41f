namespace MgrPlatform.Configuration;

/// <summary>The options that affect the manager. Its modules can read any option.</summary>
public static class ManagerKeys
{
    private const string Program = "the mgrp manager";

    private static readonly KeyList Runtime = new KeyList(OptionUse.Runtime).Named("debug_mgr", "debug_ms", "mgr_standby_modules");

    private static readonly KeyList Addresses = new KeyList(OptionUse.Startup).Named(
        "public_addr", "public_network", "public_network_interface", "ms_bind_ipv4", "ms_bind_ipv6", "ms_bind_port_min",
        "ms_bind_port_max");

    private static readonly KeyList Local = new KeyList(OptionUse.Local).Named("mgr_data", "auth_cluster_required", "ms_mon_cluster_mode");

    private static readonly KeyList Process = new(OptionUse.Local);

    /// <summary>Whether new connections may be unencrypted. Ceph's manager also uses the monitors' option.</summary>
    public static readonly OptionKey<bool> AcceptsCrc =
        Runtime.Add("ms_mon_service_mode", static modes => modes.Contains("crc", StringComparison.Ordinal));

    // Reports. systemd's watchdog counts the ticks, so they must not be far apart.
    public static readonly OptionKey<TimeSpan> TickPeriod = Runtime.Seconds("mgr_tick_period", 1, 10);
    public static readonly OptionKey<TimeSpan> StatsPeriod = Runtime.Seconds("mgr_stats_period", 1, 3600);
    public static readonly OptionKey<int> StatsThreshold = Runtime.Whole<int>("mgr_stats_threshold", 0, 11);
    public static readonly OptionKey<TimeSpan> ServiceGrace = Runtime.Seconds("mgr_service_beacon_grace");
    public static readonly OptionKey<TimeSpan> PingTimeout = Runtime.Seconds("mon_client_ping_timeout", 0, 3600);
    public static readonly OptionKey<TimeSpan> DigestPeriod = Runtime.Seconds("mon_mgr_digest_period", 1, 3600);

    // Health checks.
    public static readonly OptionKey<int> MaxDetail = Runtime.Whole<int>("mon_health_max_detail");
    public static readonly OptionKey<TimeSpan> StuckThreshold = Runtime.Seconds("mon_pg_stuck_threshold");
    public static readonly OptionKey<int> MinPgsPerOsd = Runtime.Whole<int>("mon_pg_warn_min_per_osd");
    public static readonly OptionKey<int> MaxPgsPerOsd = Runtime.Whole<int>("mon_max_pg_per_osd");
    public static readonly OptionKey<bool> WarnsOfTooFewOsds = Runtime.Flag("mon_warn_on_too_few_osds");
    public static readonly OptionKey<int> DefaultPoolSize = Runtime.Whole<int>("osd_pool_default_size");
    public static readonly OptionKey<double> SlowPingMilliseconds = Runtime.Real("mon_warn_on_slow_ping_time");
    public static readonly OptionKey<double> SlowPingRatio = Runtime.Real("mon_warn_on_slow_ping_ratio");
    public static readonly OptionKey<int> HeartbeatGraceSeconds = Runtime.Whole<int>("osd_heartbeat_grace");
    public static readonly OptionKey<TimeSpan> HeartbeatStale = Runtime.Seconds("osd_heartbeat_stale");
    public static readonly OptionKey<TimeSpan> HeartbeatReportStale = Runtime.Seconds("osd_mon_heartbeat_stat_stale");
    public static readonly OptionKey<string> ReporterSubtreeLevel = Runtime.Text("mon_osd_reporter_subtree_level");
    public static readonly OptionKey<long> RepairedReadsLimit = Runtime.Whole<long>("mon_osd_warn_num_repaired");
    public static readonly OptionKey<long> SkewMinObjects = Runtime.Whole<long>("mon_pg_warn_min_objects");
    public static readonly OptionKey<long> SkewMinPoolObjects = Runtime.Whole<long>("mon_pg_warn_min_pool_objects");
    public static readonly OptionKey<double> MaxObjectSkew = Runtime.Real("mon_pg_warn_max_object_skew");
    public static readonly OptionKey<double> CacheFullWarnRatio = Runtime.Real("mon_cache_target_full_warn_ratio");
    public static readonly OptionKey<int> QuotaWarnPercent = Runtime.Whole<int>("mon_pool_quota_warn_threshold");
    public static readonly OptionKey<int> QuotaErrorPercent = Runtime.Whole<int>("mon_pool_quota_crit_threshold");
    public static readonly OptionKey<bool> WarnsOfMisplaced = Runtime.Flag("mon_warn_on_misplaced");
    public static readonly OptionKey<double> NotScrubbedRatio = Runtime.Real("mon_warn_pg_not_scrubbed_ratio");
    public static readonly OptionKey<double> NotDeepScrubbedRatio = Runtime.Real("mon_warn_pg_not_deep_scrubbed_ratio");
    public static readonly OptionKey<TimeSpan> ScrubMaxInterval = Runtime.Seconds("osd_scrub_max_interval");
    public static readonly OptionKey<TimeSpan> DeepScrubInterval = Runtime.Seconds("osd_deep_scrub_interval");
    public static readonly OptionKey<bool> WarnsOfPoolsWithoutApplication = Runtime.Flag("mon_warn_on_pool_no_app");
    public static readonly OptionKey<TimeSpan> PoolApplicationGrace = Runtime.Seconds("mon_warn_on_pool_no_app_grace");
    public static readonly OptionKey<uint> SnapTrimQueueLimit = Runtime.Whole<uint>("mon_osd_snap_trim_queue_warn_on");

    // osd reweight-by-utilization and osd reweight-by-pg.
    public static readonly OptionKey<double> ReweightMaxChange = Runtime.Real("mon_reweight_max_change");
    public static readonly OptionKey<int> ReweightMaxOsds = Runtime.Whole<int>("mon_reweight_max_osds");
    public static readonly OptionKey<long> ReweightMinBytesPerOsd = Runtime.Whole<long>("mon_reweight_min_bytes_per_osd");
    public static readonly OptionKey<int> ReweightMinPgsPerOsd = Runtime.Whole<int>("mon_reweight_min_pgs_per_osd");

    // Moving pg_num toward its target.
    public static readonly OptionKey<int> MaxPgsCreating = Runtime.Whole<int>("mgr_max_pg_creating");
    public static readonly OptionKey<int> MaxPgCountChange = Runtime.Whole<int>("mgr_max_pg_num_change");
    public static readonly OptionKey<double> MaxMisplacedRatio = Runtime.Real("target_max_misplaced_ratio");

    // Modules.
    public static readonly OptionKey<string> ModulePath = Process.Text("mgr_module_path");
    public static readonly OptionKey<string> PluginPath = Process.Text("mgrp_plugin_path", defaultOverride: "");
    public static readonly OptionKey<string> Python = Process.Text("mgrp_python", defaultOverride: "");
    public static readonly OptionKey<string> Node = Process.Text("mgrp_node", defaultOverride: "node");

    /// <summary>The options of the manager in <c>mgrp mgr run</c> and <c>mgrp dev</c>.</summary>
    public static ObeyedOptions All { get; } =
        new(Program, IsExpected, Runtime, Addresses, Local, ClientKeys.Connection) { FindReason = FindReason };

    /// <summary>The options of the manager when it is started as <c>ceph-mgr</c>.</summary>
    public static ObeyedOptions AsCeph { get; } =
        new(Program, IsExpected, Runtime, Addresses, Local, ClientKeys.Connection, Process, ProcessKeys.Process, ProcessKeys.Log)
        {
            FindReason = FindReason,
        };

    // Options are often set for all daemons at once, so one that the monitors use is not reported as having no effect.
    private static bool IsExpected(string name) =>
        (ProcessKeys.IsCommon(name) || ObeyedOptions.HasPrefix(name, "mgr_", "mgrp_", "mon_client_", "mon_delta_", "mon_stat_", "mon_pg_"))
        && MonitorKeys.All.Find(name) is null
        && !ObeyedOptions.HasPrefix(name, "auth_allow_", "auth_expose_");

    private static string FindReason(string name) => $"has no effect on {Program}, but its modules can read it";
}
