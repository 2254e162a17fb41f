using System.Collections.Frozen;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Recognizes the modules that Ceph ships. The directory is not enough, because other modules are installed there too.</summary>
public static class CephModules
{
    public const string DefaultFolder = "/usr/share/ceph/mgr";

    private static readonly FrozenSet<string> Names = FrozenSet.Create(
        StringComparer.Ordinal,
        "alerts", "balancer", "cephadm", "cli_api", "crash", "dashboard", "devicehealth", "diskprediction_local", "feedback", "influx",
        "insights", "iostat", "k8sevents", "localpool", "mds_autoscaler", "mirroring", "nfs", "nvmeof", "orchestrator", "osd_perf_query",
        "osd_support", "pg_autoscaler", "progress", "prometheus", "rbd_support", "restful", "rgw", "rook", "selftest", "smb",
        "snap_schedule", "stats", "status", "telegraf", "telemetry", "test_orchestrator", "volumes", "zabbix");

    public static bool HasName(string module) => Names.Contains(module);

    /// <summary>The first of these plugin paths that has Ceph's <c>mgr_module.py</c>.</summary>
    public static string? FindFolder(IEnumerable<string> pluginPaths) =>
        pluginPaths.FirstOrDefault(static path => File.Exists(Path.Combine(path, "mgr_module.py"))) is { } folder
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder))
            : null;

    public static bool Contains(string folder) =>
        HasName(Path.GetFileName(folder)) && (IsNextToBaseClass(folder) || IsNextToBaseClass(Posix.RealPath(folder) ?? folder));

    private static bool IsNextToBaseClass(string folder) =>
        File.Exists(Path.Combine(Path.GetDirectoryName(folder) ?? "/", "mgr_module.py"));
}
