using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary><c>ceph_rgw_metadata</c>, which Ceph's RGW dashboards join with the gateways' counters on <c>instance_id</c>.</summary>
internal static class GatewayMetrics
{
    /// <param name="withCounters">This module exports the counters, with the ID from the service map. Otherwise ceph-exporter does.</param>
    public static void Write(MetricWriter writer, ClusterSnapshot cluster, bool withCounters)
    {
        // A restarted gateway is listed twice for a while, and a join fails if two series have the same ID. The newest one gets it.
        var gateways = cluster.Services.Values.Where(static known => known.Service.Text("type") == "rgw")
            .OrderByDescending(static known => ulong.TryParse(known.Service.Text("id"), out var number) ? number : 0);
        HashSet<string> taken = [];
        writer.Family("ceph_rgw_metadata", "untyped", "RGW metadata");
        foreach (var (host, service) in gateways)
        {
            var instance = !withCounters && ExporterId(service) is { } id && taken.Add(id) ? id : service.Text("id");
            var labels = Labels(
                ("ceph_daemon", $"rgw.{service.Text("name")}"), ("hostname", host), ("ceph_version", service.Text("ceph_version")),
                ("instance_id", instance));
            writer.Sample(labels, 1);
        }
    }

    /// <summary>ceph-exporter takes the third part of the name, which cephadm builds as SERVICE.HOST.RANDOM.</summary>
    private static string? ExporterId(JsonElement service) => service.Text("name").Split('.') is [_, _, var id, ..] ? id : null;
}
