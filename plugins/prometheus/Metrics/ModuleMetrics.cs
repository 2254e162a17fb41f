using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>The resource usage and activity of this manager's modules, from <c>module ls</c>.</summary>
internal static class ModuleMetrics
{
    private static readonly (string Name, string Field, double Factor, string Help)[] Figures =
    [
        ("cpu_seconds_total", "cpu_seconds", 1, "CPU time of a module"),
        ("resident_bytes", "rss_bytes", 1, "Resident memory of a module"),
        ("calls_total", "calls", 1, "Commands that a module has handled"),
        ("failures_total", "failures", 1, "Calls of a module's handlers that failed"),
        ("timeouts_total", "timeouts", 1, "Calls of a module's handlers that timed out"),
        ("latency_median_seconds", "latency_p50_ms", 0.001, "Median command latency of a module"),
        ("latency_p99_seconds", "latency_p99_ms", 0.001, "99th percentile of a module's command latency"),
        ("restarts_total", "restarts", 1, "Restarts of a module after a failure"),
    ];

    public static void Write(MetricWriter writer, JsonElement listed)
    {
        var modules = listed.Items().Where(static module => module.Text("state") != "disabled")
            .Select(static module => (Label: Labels(("module", module.Text("name"))), Status: module)).ToList();
        writer.Family("mgrp_module_up", "gauge", "1 if an enabled module is running", modules, static module => (
            module.Label, module.Status.Text("state") == "running" ? 1 : 0));
        foreach (var (name, field, factor, help) in Figures)
        {
            var type = name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
            writer.Family($"mgrp_module_{name}", type, help, modules, module => (module.Label, module.Status.Number(field) * factor));
        }
    }
}
