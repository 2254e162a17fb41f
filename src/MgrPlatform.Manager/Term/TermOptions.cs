using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Manager.Term;

/// <summary>The options of a term's parts, most of them derived from Ceph options.</summary>
internal static class TermOptions
{
    public static ModuleHostOptions Host(ManagerOptions options) => options.AdjustHost(new()
    {
        PluginPaths = options.PluginPaths,
        StateDirectory = options.StateDirectory,
        LogDirectory = options.LogDirectory,
        SdkDirectory = options.SdkDirectory,
        Python = options.Python,
        Node = options.Node,
        BuildSources = options.BuildSources,
        ReloadsOnSave = options.BuildSources,
        Debug = options.Debug,
        Rados = RadosLogins.Of(options.Configuration),
        Restarts = options.Restarts,
        SkipsMissing = true,
        IsMissed = static name => !UsualModules.Contains(name),
        CephModulesAdvice = options.CephModulesAdvice,
        Dispensable = UsualModules.NotAlwaysShipped,
        DescribesDisabled = true,
    });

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
    /// After this long without a digest the monitors count as lost: the time to give up a silent monitor, plus six missed digests, which
    /// covers an election. 60 s by default.
    /// </summary>
    public static TimeSpan MonitorTimeout(ConfigSnapshot config) =>
        config.Get(ManagerKeys.PingTimeout) + (6 * config.Get(ManagerKeys.DigestPeriod));

    /// <summary>After this long the next digest is late. 7.5 s by default.</summary>
    public static TimeSpan DigestTimeout(ConfigSnapshot config) => 1.5 * config.Get(ManagerKeys.DigestPeriod);
}
