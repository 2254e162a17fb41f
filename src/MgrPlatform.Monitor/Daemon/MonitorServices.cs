using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Log;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Services.Status;
using MgrPlatform.Monitor.Services.TimeCheck;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Creates a monitor's services, in the order in which they are refreshed and encoded, and lists their store prefixes.</summary>
public static class MonitorServices
{
    /// <summary>The prefixes that a monitor copies in a full store sync. They must cover everything that the services store.</summary>
    public static IReadOnlyList<string> SyncPrefixes { get; } =
    [
        "monmap", "monitor_store", "auth", AuthService.EntitiesPrefix, AuthService.RotatingPrefix, "kv", KvService.ValuesPrefix, "config",
        "logm",
        "mgr", "mgr_metadata", "mgr_command_descs", "mgrstat", "health",
        ReplyCache.Prefix, "osdmap", "osd_metadata", "osd_pg_creating", "mdsmap", "mds_health", "mds_metadata",
    ];

    internal static IReadOnlyList<MonitorService> Create(MonitorContext monitor)
    {
        var auth = new AuthService(monitor);
        var kv = new KvService(monitor);
        var filesystems = new FsMapService(monitor);
        var statistics = new MgrStatService(monitor);
        var osds = new OsdMapService(monitor)
        {
            Keys = new OsdKeys(auth, kv),
            DigestSource = () => statistics.Digest,
            FilesystemUses = filesystems.Uses,
        };
        monitor.Blocklist = (addresses, duration) =>
            osds.IsWriteable ? osds.Blocklist(addresses, UTime.From(monitor.Now.ToTimeSpan() + duration)) : null;
        return
        [
            new MonmapService(monitor),
            new LogService(monitor),
            auth,
            kv,
            new ConfigService(monitor),
            osds,
            filesystems,
            new MgrService(monitor),
            statistics,
            new TimeCheckService(monitor),
            new HealthService(monitor),
            new StatusService(monitor),
        ];
    }
}
