using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>The options of the OSD map service. Their names and defaults are Ceph's.</summary>
public sealed record OsdMapOptions
{
    /// <summary><c>osd_pool_default_size</c>.</summary>
    public byte PoolDefaultSize { get; init; } = MonitorKeys.PoolSize.Default;

    /// <summary><c>osd_pool_default_min_size</c>; 0 means <c>size - size / 2</c>.</summary>
    public byte PoolDefaultMinSize { get; init; } = MonitorKeys.PoolMinSize.Default;

    /// <summary><c>osd_pool_default_pg_num</c>.</summary>
    public uint PoolDefaultPgCount { get; init; } = MonitorKeys.PoolPgCount.Default;

    /// <summary><c>osd_pool_default_pg_autoscale_mode</c>.</summary>
    public PgAutoscaleMode PoolDefaultAutoscaleMode { get; init; } = MonitorKeys.PoolAutoscaleMode.Default;

    /// <summary>
    /// The contents of the <c>default</c> profile when it is created. It also supplies missing values to other profiles with the
    /// same plugin.
    /// </summary>
    public string DefaultErasureCodeProfile { get; init; } = MonitorKeys.ErasureCodeProfile.Default;

    /// <summary><c>osd_crush_chooseleaf_type</c>: the failure domain of the initial CRUSH rule; 0 for OSDs, 1 for hosts.</summary>
    public int ChooseLeafType { get; init; } = MonitorKeys.ChooseLeafType.Default;

    /// <summary><c>mon_max_pool_pg_num</c>.</summary>
    public uint MaxPoolPgCount { get; init; } = MonitorKeys.MaxPoolPgCount.Default;

    /// <summary><c>mon_osd_max_initial_pgs</c>: a new pool starts with at most this many PGs; 0 for no limit.</summary>
    public uint MaxInitialPgs { get; init; } = MonitorKeys.MaxInitialPgs.Default;

    /// <summary><c>mon_osd_max_creating_pgs</c>: how many PGs the OSDs are asked to create at a time.</summary>
    public int MaxCreatingPgs { get; init; } = MonitorKeys.MaxCreatingPgs.Default;

    /// <summary><c>mon_max_pg_per_osd</c>.</summary>
    public uint MaxPgPerOsd { get; init; } = MonitorKeys.MaxPgPerOsd.Default;

    /// <summary><c>mon_allow_pool_delete</c>.</summary>
    public bool AllowPoolDelete { get; init; } = MonitorKeys.AllowPoolDelete.Default;

    /// <summary><c>mon_allow_pool_size_one</c>.</summary>
    public bool AllowPoolSizeOne { get; init; } = MonitorKeys.AllowPoolSizeOne.Default;

    /// <summary><c>osd_heartbeat_grace</c>: how long an OSD may miss its peers' heartbeats.</summary>
    public TimeSpan HeartbeatGrace { get; init; } = MonitorKeys.HeartbeatGrace.Default;

    /// <summary><c>mon_osd_min_down_reporters</c>: the number of different subtrees that must report an OSD as failed.</summary>
    public int MinDownReporters { get; init; } = MonitorKeys.MinDownReporters.Default;

    /// <summary><c>mon_osd_reporter_subtree_level</c>: all reporters in one bucket of this type count as one.</summary>
    public string ReporterSubtreeLevel { get; init; } = MonitorKeys.ReporterSubtreeLevel.Default;

    /// <summary><c>mon_osd_down_out_interval</c>: an OSD that has been down for this long is marked out.</summary>
    public TimeSpan DownOutInterval { get; init; } = MonitorKeys.DownOutInterval.Default;

    /// <summary><c>mon_osd_min_in_ratio</c>: no OSD is marked out automatically while fewer than this share are in.</summary>
    public double MinInRatio { get; init; } = MonitorKeys.MinInRatio.Default;

    /// <summary><c>mon_osd_min_up_ratio</c>: failure reports mark no OSD down while fewer than this share are up.</summary>
    public double MinUpRatio { get; init; } = MonitorKeys.MinUpRatio.Default;

    /// <summary>
    /// <c>mon_osd_down_out_subtree_limit</c>: when a whole bucket of this type or a larger one is down, its OSDs stay in.
    /// </summary>
    public string DownOutSubtreeLimit { get; init; } = MonitorKeys.DownOutSubtreeLimit.Default;

    /// <summary><c>mon_osd_report_timeout</c>: an OSD that sends no beacon for this long is marked down.</summary>
    public TimeSpan ReportTimeout { get; init; } = MonitorKeys.ReportTimeout.Default;

    /// <summary><c>mon_osd_laggy_halflife</c>.</summary>
    public TimeSpan LaggyHalfLife { get; init; } = MonitorKeys.LaggyHalfLife.Default;

    /// <summary><c>mon_osd_laggy_weight</c>.</summary>
    public double LaggyWeight { get; init; } = MonitorKeys.LaggyWeight.Default;

    /// <summary><c>mon_osd_blocklist_default_expire</c>.</summary>
    public TimeSpan BlocklistExpiry { get; init; } = MonitorKeys.BlocklistExpiry.Default;

    /// <summary>The lowest <c>require_osd_release</c> of a new cluster's first OSD map.</summary>
    public Release RequireOsdRelease { get; init; } = Release.Pacific;

    /// <summary>The same as <see cref="MonitorOptions.Config"/>, for the options that have no property here.</summary>
    public ConfigSnapshot Config { get; init; } = MonitorSettings.Unset;
}
