using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.Pg.Scaling;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Server;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Manager.Term;

/// <summary>The options of a term's parts, most of them made of Ceph's.</summary>
internal static class TermOptions
{
    public static ModuleHostOptions Host(ManagerOptions options) => new()
    {
        PluginPaths = options.PluginPaths,
        StateDirectory = options.StateDirectory,
        LogDirectory = options.LogDirectory,
        SdkDirectory = options.SdkDirectory,
        Python = options.Python,
        Node = options.Node,
        DotNet = options.DotNet,
        BuildSources = options.BuildSources,
        Rados = RadosLogins.Of(options.Configuration),
        Restarts = options.Restarts,
        SkipsMissing = true,
        IsMissed = static name => !UsualModules.Contains(name),
        CephModulesAdvice = options.CephModulesAdvice,
        Dispensable = UsualModules.NotAlwaysShipped,
        DescribesDisabled = true,
    };

    public static PgHealthOptions Health(ConfigSnapshot config) => new()
    {
        MaxDetail = config.Get(ManagerKeys.MaxDetail),
        StuckThreshold = config.Get(ManagerKeys.StuckThreshold),
        MinPgsPerOsd = config.Get(ManagerKeys.MinPgsPerOsd),
        MaxPgsPerOsd = config.Get(ManagerKeys.MaxPgsPerOsd),
        WarnsOfTooFewOsds = config.Get(ManagerKeys.WarnsOfTooFewOsds),
        DefaultPoolSize = config.Get(ManagerKeys.DefaultPoolSize),
        SlowPingMilliseconds = config.Get(ManagerKeys.SlowPingMilliseconds),
        SlowPingRatio = config.Get(ManagerKeys.SlowPingRatio),
        HeartbeatGraceSeconds = config.Get(ManagerKeys.HeartbeatGraceSeconds),
        ReporterSubtreeLevel = config.Get(ManagerKeys.ReporterSubtreeLevel),
        RepairedReadsLimit = config.Get(ManagerKeys.RepairedReadsLimit),
        SkewMinObjects = config.Get(ManagerKeys.SkewMinObjects),
        SkewMinPoolObjects = config.Get(ManagerKeys.SkewMinPoolObjects),
        MaxObjectSkew = config.Get(ManagerKeys.MaxObjectSkew),
        CacheFullWarnRatio = config.Get(ManagerKeys.CacheFullWarnRatio),
        QuotaWarnPercent = config.Get(ManagerKeys.QuotaWarnPercent),
        QuotaErrorPercent = config.Get(ManagerKeys.QuotaErrorPercent),
        WarnsOfMisplaced = config.Get(ManagerKeys.WarnsOfMisplaced),
        NotScrubbedRatio = config.Get(ManagerKeys.NotScrubbedRatio),
        NotDeepScrubbedRatio = config.Get(ManagerKeys.NotDeepScrubbedRatio),
        ScrubMaxInterval = config.Get(ManagerKeys.ScrubMaxInterval),
        DeepScrubInterval = config.Get(ManagerKeys.DeepScrubInterval),
        WarnsOfPoolsWithoutApplication = config.Get(ManagerKeys.WarnsOfPoolsWithoutApplication),
        PoolApplicationGrace = config.Get(ManagerKeys.PoolApplicationGrace),
        SnapTrimQueueLimit = config.Get(ManagerKeys.SnapTrimQueueLimit),
    };

    public static ReweightOptions Reweight(ConfigSnapshot config) => new()
    {
        MaxChange = config.Get(ManagerKeys.ReweightMaxChange),
        MaxOsds = config.Get(ManagerKeys.ReweightMaxOsds),
        MinBytesPerOsd = config.Get(ManagerKeys.ReweightMinBytesPerOsd),
        MinPgsPerOsd = config.Get(ManagerKeys.ReweightMinPgsPerOsd),
    };

    public static PgNumberOptions PgNumbers(ConfigSnapshot config) => new()
    {
        MaxCreating = config.Get(ManagerKeys.MaxPgsCreating),
        MaxChange = config.Get(ManagerKeys.MaxPgCountChange),
        MaxMisplacedRatio = config.Get(ManagerKeys.MaxMisplacedRatio),
    };

    /// <summary>What daemons are asked to report.</summary>
    public static DaemonServerOptions Server(ConfigSnapshot config, DaemonServerOptions usual) => usual with
    {
        StatsPeriod = config.Get(ManagerKeys.StatsPeriod),
        StatsThreshold = config.Get(ManagerKeys.StatsThreshold),
    };

    /// <summary>The connection modes that daemons and clients may choose from.</summary>
    public static ConnectionMode[] Modes(ConfigSnapshot config) =>
        config.Get(ManagerKeys.AcceptsCrc) ? [ConnectionMode.Secure, ConnectionMode.Crc] : [ConnectionMode.Secure];

    public static TimeSpan TickPeriod(ConfigSnapshot config) => config.Get(ManagerKeys.TickPeriod);

    /// <summary>A service that is silent for longer is forgotten.</summary>
    public static double ServiceGrace(ConfigSnapshot config) => config.Get(ManagerKeys.ServiceGrace).TotalSeconds;

    /// <summary>
    /// After so long without a digest the monitors count as lost: the time to give up a silent monitor, plus six missed digests, which
    /// covers an election. 60 s by default.
    /// </summary>
    public static TimeSpan MonitorTimeout(ConfigSnapshot config) =>
        config.Get(ManagerKeys.PingTimeout) + (6 * config.Get(ManagerKeys.DigestPeriod));
}
