using MgrPlatform.Configuration;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Health;

/// <summary>
/// The thresholds of the PG health checks. Option names and defaults are those of Ceph 16.2. A ratio or limit of zero disables a check.
/// </summary>
public sealed record PgHealthOptions(ConfigSnapshot? Config = null)
{
    /// <summary>
    /// The Ceph release whose behavior is followed. Since Reef, even an empty pool needs an application. Since Tentacle, a new pool has a
    /// grace period.
    /// </summary>
    public Release Release { get; init; } = Release.Pacific;

    /// <summary><c>mon_health_max_detail</c>.</summary>
    public int MaxDetail { get; init; } = Config.GetOrDefault(ManagerKeys.MaxDetail);

    /// <summary><c>mon_pg_stuck_threshold</c>.</summary>
    public TimeSpan StuckThreshold { get; init; } = Config.GetOrDefault(ManagerKeys.StuckThreshold);

    /// <summary><c>mon_pg_warn_min_per_osd</c>.</summary>
    public int MinPgsPerOsd { get; init; } = Config.GetOrDefault(ManagerKeys.MinPgsPerOsd);

    /// <summary><c>mon_max_pg_per_osd</c>.</summary>
    public int MaxPgsPerOsd { get; init; } = Config.GetOrDefault(ManagerKeys.MaxPgsPerOsd);

    /// <summary><c>mon_warn_on_too_few_osds</c>.</summary>
    public bool WarnsOfTooFewOsds { get; init; } = Config.GetOrDefault(ManagerKeys.WarnsOfTooFewOsds);

    /// <summary><c>osd_pool_default_size</c>.</summary>
    public int DefaultPoolSize { get; init; } = Config.GetOrDefault(ManagerKeys.DefaultPoolSize);

    /// <summary><c>mon_warn_on_slow_ping_time</c>, in milliseconds; zero for the ratio.</summary>
    public double SlowPingMilliseconds { get; init; } = Config.GetOrDefault(ManagerKeys.SlowPingMilliseconds);

    /// <summary><c>mon_warn_on_slow_ping_ratio</c> of <c>osd_heartbeat_grace</c>.</summary>
    public double SlowPingRatio { get; init; } = Config.GetOrDefault(ManagerKeys.SlowPingRatio);

    /// <summary><c>osd_heartbeat_grace</c>, in seconds.</summary>
    public int HeartbeatGraceSeconds { get; init; } = Config.GetOrDefault(ManagerKeys.HeartbeatGraceSeconds);

    /// <summary>The time above which a heartbeat counts as slow.</summary>
    public double SlowPingMicroseconds =>
        SlowPingMilliseconds == 0 ? HeartbeatGraceSeconds * 1_000_000.0 * SlowPingRatio : SlowPingMilliseconds * 1000;

    /// <summary><c>mon_osd_reporter_subtree_level</c>.</summary>
    public string ReporterSubtreeLevel { get; init; } = Config.GetOrDefault(ManagerKeys.ReporterSubtreeLevel);

    /// <summary><c>mon_osd_warn_num_repaired</c>.</summary>
    public long RepairedReadsLimit { get; init; } = Config.GetOrDefault(ManagerKeys.RepairedReadsLimit);

    /// <summary><c>mon_pg_warn_min_objects</c>.</summary>
    public long SkewMinObjects { get; init; } = Config.GetOrDefault(ManagerKeys.SkewMinObjects);

    /// <summary><c>mon_pg_warn_min_pool_objects</c>.</summary>
    public long SkewMinPoolObjects { get; init; } = Config.GetOrDefault(ManagerKeys.SkewMinPoolObjects);

    /// <summary><c>mon_pg_warn_max_object_skew</c>.</summary>
    public double MaxObjectSkew { get; init; } = Config.GetOrDefault(ManagerKeys.MaxObjectSkew);

    /// <summary><c>mon_cache_target_full_warn_ratio</c>.</summary>
    public double CacheFullWarnRatio { get; init; } = Config.GetOrDefault(ManagerKeys.CacheFullWarnRatio);

    /// <summary><c>mon_pool_quota_warn_threshold</c>, in percent.</summary>
    public int QuotaWarnPercent { get; init; } = Config.GetOrDefault(ManagerKeys.QuotaWarnPercent);

    /// <summary><c>mon_pool_quota_crit_threshold</c>, in percent.</summary>
    public int QuotaErrorPercent { get; init; } = Config.GetOrDefault(ManagerKeys.QuotaErrorPercent);

    /// <summary><c>mon_warn_on_misplaced</c>.</summary>
    public bool WarnsOfMisplaced { get; init; } = Config.GetOrDefault(ManagerKeys.WarnsOfMisplaced);

    /// <summary><c>mon_warn_pg_not_scrubbed_ratio</c>.</summary>
    public double NotScrubbedRatio { get; init; } = Config.GetOrDefault(ManagerKeys.NotScrubbedRatio);

    /// <summary><c>mon_warn_pg_not_deep_scrubbed_ratio</c>.</summary>
    public double NotDeepScrubbedRatio { get; init; } = Config.GetOrDefault(ManagerKeys.NotDeepScrubbedRatio);

    /// <summary><c>osd_scrub_max_interval</c>.</summary>
    public TimeSpan ScrubMaxInterval { get; init; } = Config.GetOrDefault(ManagerKeys.ScrubMaxInterval);

    /// <summary><c>osd_deep_scrub_interval</c>.</summary>
    public TimeSpan DeepScrubInterval { get; init; } = Config.GetOrDefault(ManagerKeys.DeepScrubInterval);

    /// <summary><c>mon_warn_on_pool_no_app</c>.</summary>
    public bool WarnsOfPoolsWithoutApplication { get; init; } = Config.GetOrDefault(ManagerKeys.WarnsOfPoolsWithoutApplication);

    /// <summary><c>mon_warn_on_pool_no_app_grace</c>, of Tentacle.</summary>
    public TimeSpan PoolApplicationGrace { get; init; } = Config.GetOrDefault(ManagerKeys.PoolApplicationGrace);

    /// <summary><c>mon_osd_snap_trim_queue_warn_on</c>.</summary>
    public uint SnapTrimQueueLimit { get; init; } = Config.GetOrDefault(ManagerKeys.SnapTrimQueueLimit);
}
