using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>The resource usage and activity of this manager's modules, from <c>module ls</c>.</summary>
internal static class ModuleMetrics
{
    private static readonly (string Name, Func<ModuleStatusReader, double> Value, string Help)[] Figures =
    [
        ("cpu_seconds_total", static module => module.CpuSeconds, "CPU time of a module"),
        ("resident_bytes", static module => module.RssBytes, "Resident memory of a module"),
        ("calls_total", static module => module.Calls, "Commands that a module has handled"),
        ("failures_total", static module => module.Failures, "Calls of a module's handlers that failed"),
        ("timeouts_total", static module => module.Timeouts, "Calls of a module's handlers that timed out"),
        ("latency_median_seconds", static module => module.LatencyP50Ms * 0.001, "Median command latency of a module"),
        ("latency_p99_seconds", static module => module.LatencyP99Ms * 0.001, "99th percentile of a module's command latency"),
        ("restarts_total", static module => module.Restarts, "Restarts of a module after a failure"),
    ];

    public static void Write(MetricWriter writer, JsonElement listed)
    {
        var modules = listed.Items().Select(static json => new ModuleStatusReader(json)).Where(static module => module.State != "disabled")
            .Select(static module => (Label: Labels(("module", module.Name)), Status: module)).ToList();
        writer.Family("mgrp_module_up", "gauge", "1 if an enabled module is running", modules, static module => (
            module.Label, module.Status.State == "running" ? 1 : 0));
        foreach (var (name, value, help) in Figures)
        {
            var type = name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
            writer.Family($"mgrp_module_{name}", type, help, modules, module => (module.Label, value(module.Status)));
        }
    }
}
