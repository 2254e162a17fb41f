using System.Globalization;
using System.Text.Json;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>The metrics that modules declare, from the document <c>module_metrics</c>, as <c>ceph_module_MODULE_NAME</c>.</summary>
internal static class DeclaredMetrics
{
    /// <summary>The names that a metric may occupy in the text format or in OpenMetrics, after its own.</summary>
    private static readonly string[] HistogramSuffixes = ["", "_bucket", "_sum", "_count"];

    /// <returns>The metrics that were left out because another one has the name: module 'a' with 'b_c', and 'a_b' with 'c'.</returns>
    public static async Task<List<string>> WriteAsync(MetricWriter writer, JsonElement modules, CancellationToken cancellationToken)
    {
        HashSet<string> taken = [];
        List<string> skipped = [];
        foreach (var module in modules.Members().OrderBy(static module => module.Name, StringComparer.Ordinal))
        {
            foreach (var metric in module.Value.Items())
            {
                var name = NameOf($"module_{module.Name}_{metric.Text("name")}");
                var occupied = OccupiedNames(name, metric.Text("type"));
                if (taken.Overlaps(occupied))
                {
                    skipped.Add($"{metric.Text("name")} of module {module.Name}");
                    continue;
                }

                taken.UnionWith(occupied);
                Write(writer, name, metric);
                await writer.SendAsync(cancellationToken);
            }
        }

        return skipped;
    }

    private static string[] OccupiedNames(string name, string type) => type switch
    {
        "histogram" => Array.ConvertAll(HistogramSuffixes, suffix => name + suffix),
        "counter" when name.EndsWith("_total", StringComparison.Ordinal) => [name, name[..^"_total".Length]],
        _ => [name],
    };

    private static void Write(MetricWriter writer, string name, JsonElement metric)
    {
        string[] labelNames = [.. metric.Items("labels").Select(static label => $"{label}")];
        writer.Family(name, metric.Text("type"), metric.Text("help", metric.Text("name")));
        foreach (var series in metric.Items("series"))
        {
            (string, string)[] labels = [.. labelNames.Zip(series.Items("labels").Select(static value => $"{value}"))];
            if (metric.Text("type") == "histogram")
            {
                WriteHistogram(writer, name, metric, series, labels);
            }
            else
            {
                writer.Sample(labels.Length > 0 ? Labels(labels) : [], series.Number("value"));
            }
        }
    }

    private static void WriteHistogram(MetricWriter writer, string name, JsonElement metric, JsonElement series, (string, string)[] labels)
    {
        var bounds = metric.Items("buckets").Select(static bound => bound.GetDouble().ToString(CultureInfo.InvariantCulture));
        double total = 0;
        writer.UseName(name + "_bucket");
        foreach (var (bound, count) in bounds.Append("+Inf").Zip(series.Items("counts")))
        {
            total += count.GetDouble();
            writer.Sample(Labels([.. labels, ("le", bound)]), total);
        }

        var plain = labels.Length > 0 ? Labels(labels) : [];
        writer.UseName(name + "_sum");
        writer.Sample(plain, series.Number("sum"));
        writer.UseName(name + "_count");
        writer.Sample(plain, total);
    }
}
