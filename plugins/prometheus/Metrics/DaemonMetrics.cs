using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>Metrics for cluster health, and for all daemons except OSDs and RGWs.</summary>
internal static class DaemonMetrics
{
    public static void Write(MetricWriter writer, ClusterSnapshot cluster, HealthHistory history)
    {
        WriteHealth(writer, cluster, history);
        WriteMonitors(writer, cluster);
        WriteManagers(writer, cluster);
        WriteFileSystems(writer, cluster);
        writer.Family(
            "ceph_rbd_mirror_metadata", "untyped", "rbd-mirror metadata", cluster.Mirrors,
            one => (cluster.Describe(one.Key, ("id", one.Value.Text("id")), ("instance_id", one.Value.Text("instance_id"))), 1));
    }

    private static void WriteHealth(MetricWriter writer, ClusterSnapshot cluster, HealthHistory history)
    {
        var health = cluster["health"];
        writer.Family(
            "ceph_health_status", "untyped", "0 for HEALTH_OK, 1 for HEALTH_WARN, 2 for HEALTH_ERR",
            health.Text("status") switch { "HEALTH_OK" => 0, "HEALTH_WARN" => 1, _ => 2 });
        writer.Family(
            "ceph_health_detail", "gauge", "1 while a health check is raised", history.Checks.Values,
            static check => (Labels(("name", check.Name), ("severity", check.Severity)), check.Active ? 1 : 0));
        writer.Family(
            "ceph_healthcheck_slow_ops", "gauge", "Number of slow operations",
            long.TryParse(health.At("checks").At("SLOW_OPS").At("summary").Text("message").Split(' ')[0], out var slow) ? slow : 0);
        writer.Family(
            "ceph_daemon_health_metrics", "gauge", "Health metrics that a daemon reports",
            cluster["daemon_health_metrics"].Members().SelectMany(static one => one.Value.Items(), static (one, own) => (one.Name, own)),
            static said => (Labels(("type", said.own.Text("type")), ("ceph_daemon", said.Name)), said.own.Number("value")));
    }

    private static void WriteMonitors(MetricWriter writer, ClusterSnapshot cluster)
    {
        var monitors = cluster["mon_status"].At("monmap").Items("mons");
        var quorum = cluster["mon_status"].Items("quorum").Select(static rank => rank.GetDouble()).ToHashSet();
        writer.Family("ceph_mon_metadata", "untyped", "Monitor metadata", monitors, mon => (
            cluster.Describe($"mon.{mon.Text("name")}", ("public_addr", mon.Host("public_addr")), ("rank", mon.Text("rank"))), 1));
        writer.Family("ceph_mon_quorum_status", "gauge", "1 while a monitor is in the quorum", monitors, mon => (
            Labels(("ceph_daemon", $"mon.{mon.Text("name")}")), quorum.Contains(mon.Number("rank")) ? 1 : 0));
    }

    private static void WriteManagers(MetricWriter writer, ClusterSnapshot cluster)
    {
        var map = cluster["mgr_map"];
        var active = $"mgr.{map.Text("active_name")}";
        var managers = map.Items("standbys").Select(static standby => $"mgr.{standby.Text("name")}").Union([active]);
        writer.Family("ceph_mgr_metadata", "gauge", "Manager metadata", managers, name => (cluster.Describe(name), 1));
        writer.Family("ceph_mgr_status", "gauge", "1 for the active manager", managers, name => (
            Labels(("ceph_daemon", name)), name == active ? 1 : 0));

        int Status(string module) => map.At("always_on_modules").Items(cluster.Release).Any(name => name.ValueEquals(module)) ? 2
            : map.Items("modules").Any(name => name.ValueEquals(module)) ? 1 : 0;
        var modules = map.Items("available_modules");
        writer.Family("ceph_mgr_module_status", "gauge", "0 if disabled, 1 if enabled, 2 if always on", modules, module => (
            Labels(("name", module.Text("name"))), Status(module.Text("name"))));
        writer.Family("ceph_mgr_module_can_run", "gauge", "1 if the module can run", modules, static module => (
            Labels(("name", module.Text("name"))), module.At("can_run").ValueKind == JsonValueKind.True ? 1 : 0));
    }

    private static void WriteFileSystems(MetricWriter writer, ClusterSnapshot cluster)
    {
        var systems = cluster["fs_map"].Items("filesystems").Select(static fs => (Id: fs.Text("id"), Map: fs.At("mdsmap"))).ToList();
        writer.Family("ceph_fs_metadata", "untyped", "File system metadata", systems, static fs => (Labels(
            ("data_pools", string.Join(',', fs.Map.Items("data_pools"))), ("fs_id", fs.Id),
            ("metadata_pool", fs.Map.Text("metadata_pool")), ("name", fs.Map.Text("fs_name"))), 1));
        var servers = cluster["fs_map"].Items("standbys").Select(static mds => (Fs: "-1", Info: mds))
            .Concat(systems.SelectMany(static fs => fs.Map.At("info").Members(), static (fs, mds) => (Fs: fs.Id, Info: mds.Value)));
        writer.Family("ceph_mds_metadata", "untyped", "MDS metadata", servers, mds => (cluster.Describe(
            $"mds.{mds.Info.Text("name")}", ("fs_id", mds.Fs),
            ("public_addr", mds.Info.Text("addr")), ("rank", mds.Info.Text("rank"))), 1));
    }
}
