using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>A monitor's options. Where Ceph has the same option, its default is used.</summary>
public sealed record MonitorOptions
{
    /// <summary>The installed Ceph build whose <c>ceph-mon</c> this monitor replaces, if any. The monitor reports that version.</summary>
    public CephBuild? InstalledCeph { get; init; }

    /// <summary>The interval between the services' periodic ticks.</summary>
    public TimeSpan TickInterval { get; init; } = MonitorKeys.TickInterval.Default;

    /// <summary>
    /// After this long outside the quorum, a monitor closes its clients' sessions so that they move to another monitor.
    /// </summary>
    public TimeSpan OutsideLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the active manager has to reconnect after its connection drops, before it is replaced. A live manager reconnects
    /// within tens of milliseconds, or a few hundred to another monitor. The kernel closes a dead manager's connection at once.
    /// </summary>
    public TimeSpan ManagerReturnGrace { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A manager that sends no beacon for this long is considered dead.</summary>
    public TimeSpan ManagerBeaconGrace { get; init; } = MonitorKeys.ManagerBeaconGrace.Default;

    /// <summary>How long a new cluster may be without a manager before a health check is raised.</summary>
    public TimeSpan ManagerMkfsGrace { get; init; } = MonitorKeys.ManagerMkfsGrace.Default;

    /// <summary>After this long without an active manager, the health check becomes an error.</summary>
    public TimeSpan ManagerInactiveGrace { get; init; } = MonitorKeys.ManagerInactiveGrace.Default;

    /// <summary>How often the cluster's health is sent to the active manager.</summary>
    public TimeSpan DigestPeriod { get; init; } = MonitorKeys.DigestPeriod.Default;

    /// <summary>The maximum size of a config-key value, in bytes.</summary>
    public int ConfigKeyMaxEntrySize { get; init; } = MonitorKeys.ConfigKeyMaxEntrySize.Default;

    /// <summary>How many old versions of the key-value store are kept for subscribers that reconnect.</summary>
    public ulong KvVersionsKept { get; init; } = 50;

    public ulong LogVersionsKept { get; init; } = MonitorKeys.LogVersionsKept.Default;

    public ulong MapVersionsKept { get; init; } = 500;

    /// <summary>How long the reply to a write request is kept for a client that retries it.</summary>
    public TimeSpan ReplyLifetime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The maximum number of kept replies.</summary>
    public int RepliesKept { get; init; } = 50_000;

    /// <summary>The maximum total size of the kept replies, in bytes.</summary>
    public long ReplyBytesKept { get; init; } = 16 * 1024 * 1024;

    /// <summary>How long log entries are batched before they cause a proposal of their own.</summary>
    public TimeSpan LogProposeDelay { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary><c>paxos_min_wait</c>: the shortest time between two OSD map epochs.</summary>
    public TimeSpan OsdProposeDelay { get; init; } = MonitorKeys.ProposeMinWait.Default;

    /// <summary><c>paxos_propose_interval</c>: the time between two OSD map epochs while changes keep arriving.</summary>
    public TimeSpan OsdProposeInterval { get; init; } = MonitorKeys.ProposeInterval.Default;

    /// <summary>The lifetime of an auth ticket, which proves a client's identity.</summary>
    public TimeSpan AuthTicketLifetime { get; init; } = MonitorKeys.AuthTicketLifetime.Default;

    /// <summary>The lifetime of a service ticket, and of each rotating service key.</summary>
    public TimeSpan ServiceTicketLifetime { get; init; } = MonitorKeys.ServiceTicketLifetime.Default;

    /// <summary>Global IDs are reserved through Paxos in blocks of this size.</summary>
    public ulong GlobalIdBlock { get; init; } = 10000;

    /// <summary>The percentage of free space on the store's disk at which a health warning is raised.</summary>
    public int DataAvailableWarn { get; init; } = MonitorKeys.DataAvailableWarn.Default;

    /// <summary>The percentage of free space on the store's disk at which a health error is raised.</summary>
    public int DataAvailableCritical { get; init; } = MonitorKeys.DataAvailableCritical.Default;

    /// <summary>The store size, in bytes, at which a health warning is raised.</summary>
    public long DataSizeWarn { get; init; } = MonitorKeys.DataSizeWarn.Default;

    /// <summary>A larger clock skew between monitors raises a health warning.</summary>
    public TimeSpan ClockDriftAllowed { get; init; } = MonitorKeys.ClockDriftAllowed.Default;

    public TimeSpan TimeCheckInterval { get; init; } = MonitorKeys.TimeCheckInterval.Default;

    /// <summary>
    /// The interval of clock checks while there is a skew. It is multiplied by the number of consecutive rounds with a skew.
    /// </summary>
    public TimeSpan TimeCheckSkewInterval { get; init; } = MonitorKeys.TimeCheckSkewInterval.Default;

    /// <summary>The options of the OSD map service.</summary>
    public OsdMapOptions Osds { get; init; } = new();

    /// <summary>The options of the FS map service.</summary>
    public FsMapOptions Filesystems { get; init; } = new();

    /// <summary>All of Ceph's options. Change it with <see cref="MonitorSettings"/>, which also updates the properties above.</summary>
    public ConfigSnapshot Config { get; init; } = MonitorSettings.Unset;
}
