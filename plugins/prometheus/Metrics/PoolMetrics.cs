using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>Space, pools and their placement groups.</summary>
internal static class PoolMetrics
{
    private static readonly string[] Space = ["total_bytes", "total_used_bytes", "total_used_raw_bytes"];
    private static readonly string[] Traffic = ["rd", "rd_bytes", "wr", "wr_bytes"];

    private static readonly string[] Use =
    [
        "avail_raw", "bytes_used", "compress_bytes_used", "compress_under_bytes", "dirty", "max_avail", "objects", "percent_used",
        "quota_bytes", "quota_objects", "stored", "stored_raw",
    ];

    private static readonly string[] Recovery =
    [
        "num_bytes_recovered", "num_objects_recovered", "recovering_bytes_per_sec", "recovering_keys_per_sec", "recovering_objects_per_sec",
    ];

    private static readonly string[] States =
    [
        "activating", "active", "backfill_toofull", "backfill_unfound", "backfill_wait", "backfilling", "clean", "creating", "deep",
        "degraded", "down", "failed_repair", "forced_backfill", "forced_recovery", "incomplete", "inconsistent", "laggy", "peered",
        "peering", "premerge", "recovering", "recovery_toofull", "recovery_unfound", "recovery_wait", "remapped", "repair", "scrubbing",
        "snaptrim", "snaptrim_error", "snaptrim_wait", "stale", "undersized", "unknown", "wait", "total",
    ];

    public static void Write(MetricWriter writer, ClusterSnapshot cluster)
    {
        WriteSpace(writer, cluster["df"], cluster.Major);
        WritePgs(writer, cluster["pg_summary"]);
        writer.Family(
            "ceph_pool_metadata", "untyped", "Pool metadata", cluster["osd_map"].Items("pools"), pool => (Describe(pool, cluster), 1));
        foreach (var figure in Recovery)
        {
            writer.Family(
                $"ceph_pool_{figure}", "gauge", $"{figure} of 'ceph osd pool stats'", cluster["osd_pool_stats"].Items("pool_stats"),
                pool => (Labels(("pool_id", pool.Text("pool_id"))), pool.At("recovery_rate").Number(figure)));
        }

        writer.Family("ceph_pool_objects_repaired", "counter", "Objects repaired", cluster["pool_stats"].Items("pool_stats"), pool => (
            Labels((cluster.Major == 16 ? "poolid" : "pool_id", pool.Text("poolid"))), pool.At("stat_sum").Number("num_objects_repaired")));
    }

    private static void WriteSpace(MetricWriter writer, JsonElement df, int major)
    {
        foreach (var figure in Space)
        {
            writer.Family($"ceph_cluster_{figure}", "gauge", $"{figure} of 'ceph df'", df.At("stats").Number(figure));
            if (major >= 17)
            {
                writer.Family($"ceph_cluster_by_class_{figure}", "gauge", $"{figure} by class", df.At("stats_by_class").Members(), of => (
                    Labels(("device_class", of.Name)), of.Value.Number(figure)));
            }
        }

        var pools = df.Items("pools").Select(static pool => (Id: Labels(("pool_id", pool.Text("id"))), Stats: pool.At("stats"))).ToList();
        foreach (var figure in Use.Concat(Traffic))
        {
            writer.Family($"ceph_pool_{figure}", Traffic.Contains(figure) ? "counter" : "gauge", $"{figure} of 'ceph df'", pools, pool => (
                pool.Id, pool.Stats.Number(figure)));
        }
    }

    private static void WritePgs(MetricWriter writer, JsonElement summary)
    {
        var pools = summary.At("by_pool").Members().Select(static pool => (
            Id: Labels(("pool_id", pool.Name)),
            Counts: pool.Value.Members()
                .SelectMany(static states => $"{states.Name}+total".Split('+'), static (states, state) => (state, states.Value))
                .ToLookup(static count => count.state, static count => count.Value.GetDouble()))).ToList();
        foreach (var state in States)
        {
            writer.Family($"ceph_pg_{state}", "gauge", $"Placement groups: {state}", pools, pool => (pool.Id, pool.Counts[state].Sum()));
        }

        foreach (var state in (string[])["degraded", "misplaced", "unfound"])
        {
            writer.Family(
                $"ceph_num_objects_{state}", "gauge", $"Objects that are {state}",
                summary.At("pg_stats_sum").At("stat_sum").Number($"num_objects_{state}"));
        }
    }

    private static byte[] Describe(JsonElement pool, ClusterSnapshot cluster)
    {
        var code = cluster["osd_map"].At("erasure_code_profiles").At(pool.Text("erasure_code_profile"));
        var (type, description) = pool.Number("type") switch
        {
            1 => ("replicated", $"replica:{pool.Text("size")}"),
            3 => ("erasure", code.Text("k").Length > 0 ? $"ec:{code.Text("k")}+{code.Text("m")}" : "ec:unknown"),
            _ => ("unknown", "unknown"),
        };
        List<(string, string)> labels =
        [
            ("pool_id", pool.Text("pool")), ("name", pool.Text("pool_name")), ("type", type), ("description", description),
            ("compression_mode", pool.At("options").Text("compression_mode", "none")),
        ];
        if (cluster.Major >= 20)
        {
            labels.Add(("application", string.Join(", ", pool.At("application_metadata").Members().Select(static use =>
                use.Name switch { "rbd" => "Block", "cephfs" => "Filesystem", "rgw" => "Object", var other => other }))));
        }

        return Labels(labels);
    }
}
