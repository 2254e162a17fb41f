using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>Options for file systems and MDS monitoring. Their names and defaults are Ceph's.</summary>
public sealed record FsMapOptions
{
    /// <summary><c>mds_beacon_grace</c>: an MDS that sends no beacon for this long is replaced.</summary>
    public TimeSpan BeaconGrace { get; init; } = MonitorKeys.MdsBeaconGrace.Default;

    /// <summary><c>mds_beacon_interval</c>: how often an MDS sends a beacon.</summary>
    internal TimeSpan BeaconInterval { get; init; } = MonitorKeys.MdsBeaconInterval.Default;

    /// <summary><c>mds_beacon_mon_down_grace</c>: the grace period while a monitor is down, and for this long after an election.</summary>
    internal TimeSpan MonitorDownGrace { get; init; } = MonitorKeys.MdsMonitorDownGrace.Default;

    /// <summary><c>mon_mds_blocklist_interval</c>: how long a failed MDS stays blocklisted.</summary>
    public TimeSpan BlocklistTime { get; init; } = MonitorKeys.MdsBlocklistTime.Default;

    /// <summary>The <c>max_file_size</c> of new file systems.</summary>
    public ulong MaxFileSize { get; init; } = 1UL << 40;
}
