using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.History;

/// <summary>Samples of the metrics that modules declare, for the console's plots. Prometheus is the place for all series.</summary>
internal sealed class MetricHistory
{
    public const string DocumentName = "module_metrics";

    // These bound the memory for a module at about 3 MiB.
    private const int MaxMetrics = 24;
    private const int MaxSeries = 8;
    private const int MaxNameLength = 120;

    private volatile Dictionary<(string Module, string Metric), Recording> _recordings = [];

    public void Record(long now, JsonElement document)
    {
        Dictionary<(string, string), Recording> recordings = [];
        foreach (var module in document.Members())
        {
            foreach (var metric in module.Value.Items().Take(MaxMetrics))
            {
                var key = (module.Name, metric.Text("name"));
                var recording = recordings[key] = _recordings.GetValueOrDefault(key) ?? new Recording(new(), new());
                var largest = Largest(metric, recording);
                recording.Values.Add(now, [.. largest.Select(static series => (series.Name, series.Value))]);
                if (metric.Text("type") == "histogram")
                {
                    recording.Counts.Add(now, [.. largest.Select(static series => (series.Name, series.Count))]);
                }
            }
        }

        _recordings = recordings;
    }

    /// <summary>Each metric with the samples of its currently largest series. The last sample is the current value.</summary>
    public JsonArray Describe(string module, JsonElement document, long now, int seconds) =>
        [.. document.Items(module).Take(MaxMetrics).Select(metric => DescribeMetric(module, metric, now, seconds))];

    private static List<Series> Largest(JsonElement metric, Recording recording)
    {
        var isHistogram = metric.Text("type") == "histogram";
        string[] labels = [.. metric.Items("labels").Select(static label => $"{label}")];

        // Samples share the text of a name, which would otherwise take most of the memory.
        var known = recording.Values.Last(1).SelectMany(static sample => sample.Values, static (_, value) => value.Name).ToHashSet();
        string NameOf(JsonElement series)
        {
            var name = string.Join(", ", labels.Zip(series.Items("labels"), static (label, value) => $"{label}={value}"));
            name = string.Concat(name.EnumerateRunes().Take(MaxNameLength));
            return known.TryGetValue(name, out var shared) ? shared : name;
        }

        double CountOf(JsonElement series) => series.Items("counts").Sum(static count => count.GetDouble());
        return
        [
            .. metric.Items("series").OrderByDescending(series => isHistogram ? CountOf(series) : Math.Abs(series.Number("value")))
                .Take(MaxSeries).Select(series => new Series(NameOf(series), series.Number(isHistogram ? "sum" : "value"), CountOf(series)))
                .DistinctBy(static series => series.Name).OrderBy(static series => series.Name, StringComparer.Ordinal),
        ];
    }

    private JsonObject DescribeMetric(string module, JsonElement metric, long now, int seconds)
    {
        var recording = _recordings.GetValueOrDefault((module, metric.Text("name"))) ?? new Recording(new(), new());
        var current = Largest(metric, recording);
        var values = recording.Values.Last(seconds).FindAll(sample => sample.Time < now);
        JsonObject Columns(List<TimeSeries.Sample?> samples, Func<Series, double> latest) => new(current.Select(series =>
            KeyValuePair.Create<string, JsonNode?>(
                series.Name, new JsonArray([.. samples.Select(sample => sample?.Find(series.Name)), latest(series)]))));
        var described = new JsonObject
        {
            ["name"] = metric.Text("name"),
            ["type"] = metric.Text("type"),
            ["help"] = metric.Text("help"),
            ["unit"] = metric.Text("unit"),
            ["series_count"] = metric.Items("series").Count(),
            ["time"] = new JsonArray([.. values.Select(static sample => sample.Time), now]),
            ["series"] = Columns([.. values], static series => series.Value),
        };
        if (metric.Text("type") == "histogram")
        {
            var counts = recording.Counts.Last(TimeSeries.Day).ToLookup(static sample => sample.Time);
            described["counts"] = Columns(values.ConvertAll(one => counts[one.Time].FirstOrDefault()), static series => series.Count);
        }

        return described;
    }

    /// <param name="Values">For a histogram, the sums of its observations.</param>
    private sealed record Recording(TimeSeries Values, TimeSeries Counts);

    private sealed record Series(string Name, double Value, double Count);
}
