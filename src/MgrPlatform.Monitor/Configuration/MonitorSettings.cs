using MgrPlatform.Configuration;
using MgrPlatform.Consensus;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>Copies the configured options into the option records, which are cheap to read on the monitor's hot paths.</summary>
public static class MonitorSettings
{
    /// <summary>A configuration in which every option has its default.</summary>
    public static ConfigSnapshot Unset { get; } = new(MonitorKeys.All);

    /// <summary>Whether this is a quorum timing option. Those must be the same on all monitors, and cannot change at runtime.</summary>
    internal static bool IsQuorumOption(string name) =>
        name == MonitorKeys.Lease.Name || name == MonitorKeys.ElectionTimeout.Name || name == MonitorKeys.ProbeTimeout.Name;

    internal static QuorumOptions Apply(QuorumOptions options, ConfigSnapshot config) => options with
    {
        Lease = config.GetOr(MonitorKeys.Lease, options.Lease),
        ElectionTimeout = config.GetOr(MonitorKeys.ElectionTimeout, options.ElectionTimeout),
        ProbeTimeout = config.GetOr(MonitorKeys.ProbeTimeout, options.ProbeTimeout),
    };

    internal static MonitorOptions Apply(MonitorOptions options, ConfigSnapshot config) => options with
    {
        Config = config,
        Osds = Apply(options.Osds, config),
        Filesystems = Apply(options.Filesystems, config),
        TickInterval = config.GetOr(MonitorKeys.TickInterval, options.TickInterval),
        ManagerBeaconGrace = config.GetOr(MonitorKeys.ManagerBeaconGrace, options.ManagerBeaconGrace),
        ManagerMkfsGrace = config.GetOr(MonitorKeys.ManagerMkfsGrace, options.ManagerMkfsGrace),
        ManagerInactiveGrace = config.GetOr(MonitorKeys.ManagerInactiveGrace, options.ManagerInactiveGrace),
        DigestPeriod = config.GetOr(MonitorKeys.DigestPeriod, options.DigestPeriod),
        AuthTicketLifetime = config.GetOr(MonitorKeys.AuthTicketLifetime, options.AuthTicketLifetime),
        ServiceTicketLifetime = config.GetOr(MonitorKeys.ServiceTicketLifetime, options.ServiceTicketLifetime),
        DataAvailableWarn = config.GetOr(MonitorKeys.DataAvailableWarn, options.DataAvailableWarn),
        DataAvailableCritical = config.GetOr(MonitorKeys.DataAvailableCritical, options.DataAvailableCritical),
        DataSizeWarn = config.GetOr(MonitorKeys.DataSizeWarn, options.DataSizeWarn),
        TimeCheckInterval = config.GetOr(MonitorKeys.TimeCheckInterval, options.TimeCheckInterval),
        TimeCheckSkewInterval = config.GetOr(MonitorKeys.TimeCheckSkewInterval, options.TimeCheckSkewInterval),
        ClockDriftAllowed = config.GetOr(MonitorKeys.ClockDriftAllowed, options.ClockDriftAllowed),
        ConfigKeyMaxEntrySize = config.GetOr(MonitorKeys.ConfigKeyMaxEntrySize, options.ConfigKeyMaxEntrySize),
        LogVersionsKept = config.GetOr(MonitorKeys.LogVersionsKept, options.LogVersionsKept),
        OsdProposeInterval = config.GetOr(MonitorKeys.ProposeInterval, options.OsdProposeInterval),
        OsdProposeDelay = config.GetOr(MonitorKeys.ProposeMinWait, options.OsdProposeDelay),
    };

    private static FsMapOptions Apply(FsMapOptions options, ConfigSnapshot config) => options with
    {
        BeaconGrace = config.GetOr(MonitorKeys.MdsBeaconGrace, options.BeaconGrace),
        BeaconInterval = config.GetOr(MonitorKeys.MdsBeaconInterval, options.BeaconInterval),
        MonitorDownGrace = config.GetOr(MonitorKeys.MdsMonitorDownGrace, options.MonitorDownGrace),
        BlocklistTime = config.GetOr(MonitorKeys.MdsBlocklistTime, options.BlocklistTime),
    };

    private static OsdMapOptions Apply(OsdMapOptions options, ConfigSnapshot config) => options with
    {
        Config = config,
        PoolDefaultSize = config.GetOr(MonitorKeys.PoolSize, options.PoolDefaultSize),
        PoolDefaultMinSize = config.GetOr(MonitorKeys.PoolMinSize, options.PoolDefaultMinSize),
        PoolDefaultPgCount = config.GetOr(MonitorKeys.PoolPgCount, options.PoolDefaultPgCount),
        PoolDefaultAutoscaleMode = config.GetOr(MonitorKeys.PoolAutoscaleMode, options.PoolDefaultAutoscaleMode),
        DefaultErasureCodeProfile = config.GetOr(MonitorKeys.ErasureCodeProfile, options.DefaultErasureCodeProfile),
        ChooseLeafType = config.GetOr(MonitorKeys.ChooseLeafType, options.ChooseLeafType),
        MaxPoolPgCount = config.GetOr(MonitorKeys.MaxPoolPgCount, options.MaxPoolPgCount),
        MaxInitialPgs = config.GetOr(MonitorKeys.MaxInitialPgs, options.MaxInitialPgs),
        MaxCreatingPgs = config.GetOr(MonitorKeys.MaxCreatingPgs, options.MaxCreatingPgs),
        MaxPgPerOsd = config.GetOr(MonitorKeys.MaxPgPerOsd, options.MaxPgPerOsd),
        AllowPoolDelete = config.GetOr(MonitorKeys.AllowPoolDelete, options.AllowPoolDelete),
        AllowPoolSizeOne = config.GetOr(MonitorKeys.AllowPoolSizeOne, options.AllowPoolSizeOne),
        HeartbeatGrace = config.GetOr(MonitorKeys.HeartbeatGrace, options.HeartbeatGrace),
        MinDownReporters = config.GetOr(MonitorKeys.MinDownReporters, options.MinDownReporters),
        ReporterSubtreeLevel = config.GetOr(MonitorKeys.ReporterSubtreeLevel, options.ReporterSubtreeLevel),
        DownOutInterval = NeverIfZero(config.GetOr(MonitorKeys.DownOutInterval, options.DownOutInterval)),
        MinInRatio = config.GetOr(MonitorKeys.MinInRatio, options.MinInRatio),
        MinUpRatio = config.GetOr(MonitorKeys.MinUpRatio, options.MinUpRatio),
        DownOutSubtreeLimit = config.GetOr(MonitorKeys.DownOutSubtreeLimit, options.DownOutSubtreeLimit),
        ReportTimeout = config.GetOr(MonitorKeys.ReportTimeout, options.ReportTimeout),
        LaggyHalfLife = config.GetOr(MonitorKeys.LaggyHalfLife, options.LaggyHalfLife),
        LaggyWeight = config.GetOr(MonitorKeys.LaggyWeight, options.LaggyWeight),
        BlocklistExpiry = config.GetOr(MonitorKeys.BlocklistExpiry, options.BlocklistExpiry),
    };

    private static TimeSpan NeverIfZero(TimeSpan interval) => interval > TimeSpan.Zero ? interval : TimeSpan.MaxValue;
}
