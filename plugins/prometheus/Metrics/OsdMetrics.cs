using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>The OSD map, and each OSD's state, disks and latency.</summary>
internal static class OsdMetrics
{
    private static readonly string[] Flags =
        ["noup", "nodown", "noout", "noin", "nobackfill", "norebalance", "norecover", "noscrub", "nodeep-scrub"];

    public static void Write(MetricWriter writer, ClusterSnapshot cluster)
    {
        WriteMap(writer, cluster["osd_map"], cluster.Major);
        var classes = cluster["osd_map_crush"].Items("devices").ToDictionary(static osd => osd.Text("id"), static osd => osd.Text("class"));
        var metadata = cluster["osd_metadata"].Members().ToDictionary(static osd => osd.Name, static osd => osd.Value);

        // As in Ceph, an OSD that has never started is left out.
        List<Osd> osds =
        [
            .. from info in cluster["osd_map"].Items("osds")
               let id = info.Text("osd")
               where info.Text("public_addr") != "-" && classes.ContainsKey(id) && metadata.ContainsKey(id)
               select new Osd($"osd.{id}", Labels(("ceph_daemon", $"osd.{id}")), classes[id], info, metadata[id]),
        ];
        writer.Family("ceph_osd_metadata", "untyped", "OSD metadata", osds, osd => (cluster.Describe(
            osd.Name,
            ("back_iface", osd.Metadata.Text("back_iface")), ("front_iface", osd.Metadata.Text("front_iface")),
            ("cluster_addr", osd.Info.Host("cluster_addr")), ("public_addr", osd.Info.Host("public_addr")),
            ("device_class", osd.Class), ("objectstore", osd.Metadata.Text("osd_objectstore"))), 1));
        foreach (var state in (string[])["weight", "up", "in"])
        {
            writer.Family($"ceph_osd_{state}", "untyped", $"OSD '{state}' value, 0 to 1", osds, osd => (osd.Label, osd.Info.Number(state)));
        }

        var usage = cluster["osd_usage"].Items().Select(static row => (Label: Labels(("ceph_daemon", $"osd.{row[0]}")), Row: row)).ToList();
        foreach (var (step, column) in new[] { ("commit", 3), ("apply", 4) })
        {
            writer.Family($"ceph_osd_{step}_latency_ms", "gauge", $"OSD {step} latency in milliseconds", usage, osd => (
                osd.Label, osd.Row[column].GetDouble()));
        }

        WriteDisks(writer, osds);
    }

    private static void WriteMap(MetricWriter writer, JsonElement map, int major)
    {
        var set = map.Text("flags").Split(',');
        foreach (var flag in Flags)
        {
            writer.Family(NameOf($"osd_flag_{flag}"), "untyped", $"1 while {flag} is set", set.Contains(flag) ? 1 : 0);
        }

        if (major >= 17)
        {
            writer.Family(
                "ceph_cluster_osd_blocklist_count", "gauge", "Number of blocklisted addresses and networks",
                map.At("blocklist").Members().Concat(map.At("range_blocklist").Members()).Count());
        }

        foreach (var ratio in major >= 19 ? (string[])["nearfull", "full"] : [])
        {
            writer.Family($"ceph_osd_{ratio}_ratio", "gauge", $"Usage ratio at which an OSD is {ratio}", map.Number($"{ratio}_ratio"));
        }
    }

    private static void WriteDisks(MetricWriter writer, List<Osd> osds)
    {
        var disks = (
            from osd in osds
            let isFileStore = osd.Metadata.Text("osd_objectstore") == "filestore"
            let device = osd.Metadata.Text(isFileStore ? "backend_filestore_dev_node" : "bluestore_bdev_dev_node")
            let host = osd.Metadata.Text("hostname")
            where device is not ("" or "unknown") && host.Length > 0
            select (osd.Name, osd.Metadata, device, host, Wal: isFileStore ? "osd_journal" : "bluefs_wal_dev_node")).ToList();
        writer.Family("ceph_disk_occupation", "untyped", "The disks of each OSD", disks, static disk => (Labels(
            ("ceph_daemon", disk.Name), ("device", disk.device), ("db_device", disk.Metadata.Text("bluefs_db_dev_node")),
            ("wal_device", disk.Metadata.Text(disk.Wal)), ("instance", disk.host),
            ("devices", disk.Metadata.Text("devices", "N/A")), ("device_ids", disk.Metadata.Text("device_ids", "N/A"))), 1));
        writer.Family(
            "ceph_disk_occupation_human", "untyped", "The OSDs of each disk",
            disks.GroupBy(static disk => (disk.device, disk.host), static disk => disk.Name),
            static disk => (Labels(("ceph_daemon", string.Join(", ", disk)), ("device", disk.Key.device), ("instance", disk.Key.host)), 1));
    }

    private sealed record Osd(string Name, byte[] Label, string Class, JsonElement Info, JsonElement Metadata);
}
