using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Configuration;

/// <summary>The options that affect the monitor.</summary>
public static class MonitorKeys
{
    private const string Program = "the mgrp monitor";

    private static readonly KeyList Runtime = new KeyList(OptionUse.Runtime).Named(
        "mon_warn_on_cache_pools_without_hit_sets", "mon_warn_on_older_version", "mon_warn_on_crush_straw_calc_version_zero",
        "mon_warn_on_legacy_crush_tunables", "mon_warn_on_osd_down_out_interval_zero", "mon_warn_on_pool_no_redundancy",
        "mon_warn_on_pool_pg_num_not_power_of_two",
        "osd_pool_default_flag_nodelete", "osd_pool_default_flag_nopgchange", "osd_pool_default_flag_nosizechange",
        "osd_pool_default_flag_bulk", "osd_pool_default_flag_ec_optimizations",
        "osd_tier_default_cache_hit_set_type", "osd_tier_default_cache_hit_set_period", "osd_tier_default_cache_hit_set_count",
        "osd_tier_default_cache_min_read_recency_for_promote", "osd_tier_default_cache_min_write_recency_for_promote",
        "osd_tier_default_cache_hit_set_grade_decay_rate", "osd_tier_default_cache_hit_set_search_last_n",
        "mon_cluster_log_level", "mon_cluster_log_file_level");

    private static readonly KeyList Local = new(OptionUse.Local);
    private static readonly KeyList Creation = new(OptionUse.ClusterCreation);

    private static readonly KeyList Process = new KeyList(OptionUse.Local).Named(
        "mon_data", "fsid", "monmap", "keyring", "public_addr", "public_addrv", "public_bind_addr", "admin_socket", "run_dir",
        "auth_cluster_required", "ms_mon_service_mode", "debug_mon", "mon_host", "mon_initial_members", "public_network",
        "public_network_interface");

    // The quorum. Ceph's defaults are 5, 5 and 2 s.
    public static readonly OptionKey<TimeSpan> Lease = Local.Seconds("mon_lease", defaultOverride: "1");
    public static readonly OptionKey<TimeSpan> ElectionTimeout = Local.Seconds("mon_election_timeout", defaultOverride: "1");
    public static readonly OptionKey<TimeSpan> ProbeTimeout = Local.Seconds("mon_probe_timeout", defaultOverride: "1");

    // The daemon.
    public static readonly OptionKey<string> Host = Local.Text("host");
    public static readonly OptionKey<bool> BindsMsgr1 = Local.Flag("ms_bind_msgr1");
    public static readonly OptionKey<TimeSpan> TickInterval = Runtime.Seconds("mon_tick_interval", 0.1, defaultOverride: "1");
    public static readonly OptionKey<bool> RefusesDeprecated = Runtime.Flag("mon_debug_deprecated_as_obsolete");
    public static readonly OptionKey<TimeSpan> AuthTicketLifetime = Runtime.Seconds("auth_mon_ticket_ttl", 1);
    public static readonly OptionKey<TimeSpan> ServiceTicketLifetime = Runtime.Seconds("auth_service_ticket_ttl", 1);
    public static readonly OptionKey<string> EmergencyCiphers = Local.Text("mon_auth_emergency_allowed_ciphers");
    public static readonly OptionKey<int> ConfigKeyMaxEntrySize = Runtime.Whole<int>("mon_config_key_max_entry_size");

    // The cluster log.
    public static readonly OptionKey<ulong> LogVersionsKept = Runtime.Whole<ulong>("mon_max_log_epochs");
    public static readonly OptionKey<string> ClusterLogFile = Runtime.Text("mon_cluster_log_file");
    public static readonly OptionKey<bool> ClusterLogToFile = Runtime.Flag("mon_cluster_log_to_file");
    public static readonly OptionKey<bool> ClusterLogToStderr = Runtime.Flag("mon_cluster_log_to_stderr");
    public static readonly OptionKey<bool> ClusterLogToJournal = Runtime.Flag("mon_cluster_log_to_journald");

    // Health checks.
    public static readonly OptionKey<int> DataAvailableWarn = Runtime.Whole<int>("mon_data_avail_warn");
    public static readonly OptionKey<int> DataAvailableCritical = Runtime.Whole<int>("mon_data_avail_crit");
    public static readonly OptionKey<long> DataSizeWarn = Runtime.Whole<long>("mon_data_size_warn");
    public static readonly OptionKey<TimeSpan> ClockDriftAllowed = Runtime.Seconds("mon_clock_drift_allowed");
    public static readonly OptionKey<TimeSpan> TimeCheckInterval = Runtime.Seconds("mon_timecheck_interval", 1, 86400);
    public static readonly OptionKey<TimeSpan> TimeCheckSkewInterval = Runtime.Seconds("mon_timecheck_skew_interval", 1, 86400);
    public static readonly OptionKey<TimeSpan> ComplaintTime = Runtime.Seconds("mon_op_complaint_time");
    public static readonly OptionKey<TimeSpan> OlderVersionDelay = Runtime.Seconds("mon_warn_older_version_delay");
    public static readonly OptionKey<string> CrushMinVersion = Runtime.Text("mon_crush_min_required_version");
    public static readonly OptionKey<double> FailsafeFullRatio = Runtime.Real("osd_failsafe_full_ratio", 0, 100);

    // Managers.
    public static readonly OptionKey<TimeSpan> ManagerBeaconGrace = Runtime.Seconds("mon_mgr_beacon_grace");
    public static readonly OptionKey<TimeSpan> ManagerMkfsGrace = Runtime.Seconds("mon_mgr_mkfs_grace");
    public static readonly OptionKey<TimeSpan> ManagerInactiveGrace = Runtime.Seconds("mon_mgr_inactive_grace");
    public static readonly OptionKey<TimeSpan> DigestPeriod = Runtime.Seconds("mon_mgr_digest_period");
    public static readonly OptionKey<TimeSpan> ManagerBlocklistTime = Runtime.Seconds("mon_mgr_blocklist_interval", 3600, TenYears);

    // File systems.
    public static readonly OptionKey<TimeSpan> MdsBeaconGrace = Runtime.Seconds("mds_beacon_grace");
    public static readonly OptionKey<TimeSpan> MdsBeaconInterval = Runtime.Seconds("mds_beacon_interval");
    public static readonly OptionKey<TimeSpan> MdsMonitorDownGrace = Runtime.Seconds("mds_beacon_mon_down_grace");
    public static readonly OptionKey<TimeSpan> MdsBlocklistTime = Runtime.Seconds("mon_mds_blocklist_interval", 3600, TenYears);

    // A new cluster.
    public static readonly OptionKey<int> ChooseLeafType = Creation.Whole<int>("osd_crush_chooseleaf_type", 0, 11);
    public static readonly OptionKey<double> FullRatio = Creation.Real("mon_osd_full_ratio", 0, 100);
    public static readonly OptionKey<double> BackfillFullRatio = Creation.Real("mon_osd_backfillfull_ratio", 0, 100);
    public static readonly OptionKey<double> NearFullRatio = Creation.Real("mon_osd_nearfull_ratio", 0, 100);
    public static readonly OptionKey<string> MinCompatClient = Creation.Text("mon_osd_initial_require_min_compat_client");
    public static readonly OptionKey<string[]> InitialModules = Creation.Add("mgr_initial_modules", SortedNames);

    // Trimming, for all services.
    public static readonly OptionKey<ulong> TrimMin = Runtime.Whole<ulong>("paxos_service_trim_min", 0, int.MaxValue);
    public static readonly OptionKey<ulong> TrimMax = Runtime.Whole<ulong>("paxos_service_trim_max", 0, int.MaxValue);

    // The OSD map.
    public static readonly OptionKey<TimeSpan> ProposeInterval = Runtime.Seconds("paxos_propose_interval", 0, 60);
    public static readonly OptionKey<TimeSpan> ProposeMinWait = Runtime.Seconds("paxos_min_wait", 0, 60);
    public static readonly OptionKey<ulong> OsdMapEpochsKept = Runtime.Whole<ulong>("mon_min_osdmap_epochs", 1, int.MaxValue);
    public static readonly OptionKey<int> MaxOsds = Runtime.Whole<int>("mon_max_osd", 1, 100_000);
    public static readonly OptionKey<TimeSpan> BlocklistExpiry = Runtime.Seconds("mon_osd_blocklist_default_expire", 1, TenYears);
    public static readonly OptionKey<bool> UpdatesWeightSets = Runtime.Flag("osd_crush_update_weight_set");

    // New pools.
    public static readonly OptionKey<bool> PoolIsErasure = Runtime.Add("osd_pool_default_type", static type => type == "erasure");
    public static readonly OptionKey<byte> PoolSize = Runtime.Whole<byte>("osd_pool_default_size", 1, 10);
    public static readonly OptionKey<byte> PoolMinSize = Runtime.Whole<byte>("osd_pool_default_min_size", 0, 10);
    public static readonly OptionKey<uint> PoolPgCount = Runtime.Whole<uint>("osd_pool_default_pg_num", 1, 65536);
    public static readonly OptionKey<uint> PoolPgpCount = Runtime.Whole<uint>("osd_pool_default_pgp_num");
    public static readonly OptionKey<int> PoolCrushRule = Runtime.Whole<int>("osd_pool_default_crush_rule", -1);
    public static readonly OptionKey<string> ErasureCodeProfile = Runtime.Text("osd_pool_default_erasure_code_profile");
    public static readonly OptionKey<long> StripeUnit = Runtime.Whole<long>("osd_pool_erasure_code_stripe_unit", 1, int.MaxValue);
    public static readonly OptionKey<bool> PoolFastRead = Runtime.Flag("osd_pool_default_ec_fast_read");
    public static readonly OptionKey<uint> PoolFlagBits = Runtime.Whole<uint>("osd_pool_default_flags");
    public static readonly OptionKey<bool> PoolHashesId = Runtime.Flag("osd_pool_default_flag_hashpspool");
    public static readonly OptionKey<bool> PoolUsesGmtHitSet = Runtime.Flag("osd_pool_use_gmt_hitset");
    public static readonly OptionKey<double> CacheDirtyRatio = Runtime.Real("osd_pool_default_cache_target_dirty_ratio", 0, 1);
    public static readonly OptionKey<double> CacheDirtyHighRatio = Runtime.Real("osd_pool_default_cache_target_dirty_high_ratio", 0, 1);
    public static readonly OptionKey<double> CacheFullRatio = Runtime.Real("osd_pool_default_cache_target_full_ratio", 0, 1);
    public static readonly OptionKey<uint> CacheMinFlushAge = Runtime.Whole<uint>("osd_pool_default_cache_min_flush_age");
    public static readonly OptionKey<uint> CacheMinEvictAge = Runtime.Whole<uint>("osd_pool_default_cache_min_evict_age");
    public static readonly OptionKey<string> CacheMode = Runtime.Text("osd_tier_default_cache_mode");

    public static readonly OptionKey<PgAutoscaleMode> PoolAutoscaleMode =
        Runtime.Add("osd_pool_default_pg_autoscale_mode", static name => PgAutoscaleModes.Find(name) ?? PgAutoscaleMode.On);

    // Pool limits and safety checks.
    public static readonly OptionKey<uint> MaxPoolPgCount = Runtime.Whole<uint>("mon_max_pool_pg_num", 1);
    public static readonly OptionKey<uint> MaxInitialPgs = Runtime.Whole<uint>("mon_osd_max_initial_pgs");
    public static readonly OptionKey<int> MaxCreatingPgs = Runtime.Whole<int>("mon_osd_max_creating_pgs", 1);
    public static readonly OptionKey<uint> MaxPgPerOsd = Runtime.Whole<uint>("mon_max_pg_per_osd", 1);
    public static readonly OptionKey<bool> AllowPoolDelete = Runtime.Flag("mon_allow_pool_delete");
    public static readonly OptionKey<bool> FakePoolDelete = Runtime.Flag("mon_fake_pool_delete");
    public static readonly OptionKey<bool> AllowPoolSizeOne = Runtime.Flag("mon_allow_pool_size_one");
    public static readonly OptionKey<bool> SkipsBlueStoreCheck = Runtime.Flag("mon_debug_no_require_bluestore_for_ec_overwrites");

    // Marking OSDs down, out and in.
    public static readonly OptionKey<TimeSpan> HeartbeatGrace = Runtime.Seconds("osd_heartbeat_grace");
    public static readonly OptionKey<TimeSpan> HeartbeatStale = Runtime.Seconds("osd_heartbeat_stale");
    public static readonly OptionKey<TimeSpan> ReportTimeout = Runtime.Seconds("mon_osd_report_timeout");
    public static readonly OptionKey<int> MinDownReporters = Runtime.Whole<int>("mon_osd_min_down_reporters");
    public static readonly OptionKey<string> ReporterSubtreeLevel = Runtime.Text("mon_osd_reporter_subtree_level");
    public static readonly OptionKey<double> MinUpRatio = Runtime.Real("mon_osd_min_up_ratio");
    public static readonly OptionKey<bool> AdjustsHeartbeatGrace = Runtime.Flag("mon_osd_adjust_heartbeat_grace");
    public static readonly OptionKey<TimeSpan> LaggyHalfLife = Runtime.Seconds("mon_osd_laggy_halflife", 1);
    public static readonly OptionKey<double> LaggyWeight = Runtime.Real("mon_osd_laggy_weight", 0, 1);
    public static readonly OptionKey<uint> LaggyMaxSeconds = Runtime.Whole<uint>("mon_osd_laggy_max_interval");
    public static readonly OptionKey<TimeSpan> DownOutInterval = Runtime.Seconds("mon_osd_down_out_interval");
    public static readonly OptionKey<bool> AdjustsDownOutInterval = Runtime.Flag("mon_osd_adjust_down_out_interval");
    public static readonly OptionKey<TimeSpan> DestroyedOutInterval = Runtime.Seconds("mon_osd_destroyed_out_interval");
    public static readonly OptionKey<string> DownOutSubtreeLimit = Runtime.Text("mon_osd_down_out_subtree_limit");
    public static readonly OptionKey<double> MinInRatio = Runtime.Real("mon_osd_min_in_ratio");
    public static readonly OptionKey<bool> MarksAnyIn = Runtime.Flag("mon_osd_auto_mark_in");
    public static readonly OptionKey<bool> MarksNewIn = Runtime.Flag("mon_osd_auto_mark_new_in");
    public static readonly OptionKey<bool> MarksAutoOutIn = Runtime.Flag("mon_osd_auto_mark_auto_out_in");

    // The end of a blocklist entry must fit Ceph's 32-bit time.
    private const double TenYears = 3650 * 86400;

    /// <summary>The options of the monitor in <c>mgrp mon run</c> and <c>mgrp dev</c>.</summary>
    public static ObeyedOptions All { get; } = new(Program, IsExpected, Runtime, Local, Creation) { FindReason = FindReason };

    /// <summary>The options of the monitor when it is started as <c>ceph-mon</c>.</summary>
    public static ObeyedOptions AsCeph { get; } =
        new(Program, IsExpected, Runtime, Local, Creation, Process, ProcessKeys.Process, ProcessKeys.Log) { FindReason = FindReason };

    // Options are often set for all daemons at once, so those for managers and clients are not reported as having no effect.
    private static bool IsExpected(string name) => ProcessKeys.IsCommon(name)
        || (ObeyedOptions.HasPrefix(name, "mon_", "osd_pool_", "paxos_", "debug_mon", "debug_paxos")
            && (name == "mon_client_bytes" || !ObeyedOptions.HasPrefix(name, "mon_client_"))
            && ManagerKeys.All.Find(name) is null);

    private static string[] SortedNames(string list) =>
        [.. list.Split([' ', '\t', ',', ';'], StringSplitOptions.RemoveEmptyEntries).Distinct().Order(StringComparer.Ordinal)];

    private static string? FindReason(string name) => name switch
    {
        "auth_allow_insecure_global_id_reclaim" => $"has no effect: {Program} always rejects insecure global_id reclaim",
        "auth_cluster_required" or "auth_service_required" or "auth_supported" =>
            $"has no effect: {Program} always requires cephx",
        _ => null,
    };
}
