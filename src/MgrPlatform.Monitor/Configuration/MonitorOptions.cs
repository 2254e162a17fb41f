using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>What a monitor may be told at its start; the rest is in the maps. Names and defaults are Ceph's where Ceph has them.</summary>
public sealed record MonitorOptions
{
    /// <summary>The Ceph whose <c>ceph-mon</c> this monitor replaces, if any; the monitor reports its version.</summary>
    public CephBuild? InstalledCeph { get; init; }

    /// <summary>How often services look at what is due.</summary>
    public TimeSpan TickInterval { get; init; } = MonitorKeys.TickInterval.Default;

    /// <summary>A monitor that is outside of a quorum for so long ends its clients' sessions, so that they go to another one.</summary>
    public TimeSpan OutsideLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// An active manager whose connection drops is replaced when it has not come back by then. One that lives is back within some ten
    /// milliseconds, and at another monitor in a few hundred; the kernel closes the connection of one that died at once.
    /// </summary>
    public TimeSpan ManagerReturnGrace { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A manager that sends no beacon for so long is taken for dead.</summary>
    public TimeSpan ManagerBeaconGrace { get; init; } = MonitorKeys.ManagerBeaconGrace.Default;

    /// <summary>How long a young cluster may be without a manager before health says so.</summary>
    public TimeSpan ManagerMkfsGrace { get; init; } = MonitorKeys.ManagerMkfsGrace.Default;

    /// <summary>After so long without one it is an error.</summary>
    public TimeSpan ManagerInactiveGrace { get; init; } = MonitorKeys.ManagerInactiveGrace.Default;

    /// <summary>How often the active manager is sent the health of the cluster.</summary>
    public TimeSpan DigestPeriod { get; init; } = MonitorKeys.DigestPeriod.Default;

    /// <summary>The longest value of a config-key, in bytes.</summary>
    public int ConfigKeyMaxEntrySize { get; init; } = MonitorKeys.ConfigKeyMaxEntrySize.Default;

    /// <summary>How many old versions of the key-value store are kept for subscribers that come back.</summary>
    public ulong KvVersionsKept { get; init; } = 50;

    public ulong LogVersionsKept { get; init; } = MonitorKeys.LogVersionsKept.Default;

    public ulong MapVersionsKept { get; init; } = 500;

    /// <summary>How long a request that was done is known as such, for a client that comes back and asks for its answer.</summary>
    public TimeSpan ReplyLifetime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The most requests that are known.</summary>
    public int RepliesKept { get; init; } = 50_000;

    /// <summary>The most bytes that their answers may take together.</summary>
    public long ReplyBytesKept { get; init; } = 16 * 1024 * 1024;

    /// <summary>How long lines of the log gather before they are proposed on their own.</summary>
    public TimeSpan LogProposeDelay { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary><c>paxos_min_wait</c>: the shortest time between two OSD map epochs.</summary>
    public TimeSpan OsdProposeDelay { get; init; } = MonitorKeys.ProposeMinWait.Default;

    /// <summary><c>paxos_propose_interval</c>: the time between two OSD map epochs while changes keep arriving.</summary>
    public TimeSpan OsdProposeInterval { get; init; } = MonitorKeys.ProposeInterval.Default;

    /// <summary>The life of a ticket that proves who a client is.</summary>
    public TimeSpan AuthTicketLifetime { get; init; } = MonitorKeys.AuthTicketLifetime.Default;

    /// <summary>The life of a ticket for a service, and of each of the service's keys.</summary>
    public TimeSpan ServiceTicketLifetime { get; init; } = MonitorKeys.ServiceTicketLifetime.Default;

    /// <summary>Global ids are taken from the quorum in blocks of this many.</summary>
    public ulong GlobalIdBlock { get; init; } = 10000;

    /// <summary>Below this share of free space on the store's disk, in percent, health warns.</summary>
    public int DataAvailableWarn { get; init; } = MonitorKeys.DataAvailableWarn.Default;

    /// <summary>Below this share, in percent, health is in error.</summary>
    public int DataAvailableCritical { get; init; } = MonitorKeys.DataAvailableCritical.Default;

    /// <summary>A store larger than this, in bytes, is warned about.</summary>
    public long DataSizeWarn { get; init; } = MonitorKeys.DataSizeWarn.Default;

    /// <summary>A member whose clock is further off is warned about.</summary>
    public TimeSpan ClockDriftAllowed { get; init; } = MonitorKeys.ClockDriftAllowed.Default;

    public TimeSpan TimeCheckInterval { get; init; } = TimeSpan.FromSeconds(300);

    /// <summary>While clocks are off, checks come this often, times the number of rounds in a row.</summary>
    public TimeSpan TimeCheckSkewInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How the OSD map is begun and changed.</summary>
    public OsdMapOptions Osds { get; init; } = new();

    /// <summary>How file systems and their metadata servers are watched.</summary>
    public FsMapOptions Filesystems { get; init; } = new();

    /// <summary>All of Ceph's options. Change it with <see cref="MonitorSettings"/>, which also updates the properties above.</summary>
    public ConfigSnapshot Config { get; init; } = MonitorSettings.Unset;
}
