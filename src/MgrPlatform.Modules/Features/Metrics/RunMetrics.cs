using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Metrics;

/// <summary>The metric series of one run. An invalid update is dropped and affects nothing else. Safe from any thread.</summary>
/// <param name="limit">The manifest's <c>limits.metric_series</c>.</param>
/// <param name="warn">Called for the first invalid update, and for the first one over the limit.</param>
internal sealed class RunMetrics(int limit, Action<string> warn)
{
    private const int MaxEarlyBytes = 4 << 20;

    private static long _lastVersion;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, Family> _families = new(StringComparer.Ordinal);
    private List<JsonElement>? _early = []; // Updates from a constructor can arrive before the declarations.
    private long _earlyBytes;
    private int _used;
    private bool _hasWarned;

    /// <summary>Changes with every update, and no two runs have the same.</summary>
    public long Version { get; private set; }

    /// <summary>A series was dropped, and none has been removed since.</summary>
    public bool IsOverLimit { get; private set; }

    /// <summary>Fixed values that the host reports for a module.</summary>
    public static RunMetrics FromGauges(IEnumerable<(MetricDeclaration Metric, string[] Labels, double Value)> gauges)
    {
        var metrics = new RunMetrics(0, static _ => { }) { Version = Interlocked.Increment(ref _lastVersion) };
        foreach (var (metric, labels, value) in gauges)
        {
            metrics._families.TryAdd(metric.Name, new Family(metric));
            metrics._families[metric.Name].Series[MetricSeries.KeyOf(labels)] = new MetricSeries(labels, value, []);
        }

        return metrics;
    }

    public void Declare(ImmutableArray<MetricDeclaration> metrics)
    {
        lock (_lock)
        {
            foreach (var metric in metrics)
            {
                _families.Add(metric.Name, new Family(metric));
            }

            _early?.ForEach(Apply);
            _early = null;
            Version = Interlocked.Increment(ref _lastVersion);
        }
    }

    /// <summary>Takes the parameters of a <c>metrics</c> notification.</summary>
    public void Update(JsonElement parameters)
    {
        if (parameters.ValueKind != JsonValueKind.Object)
        {
            return;
        }

        lock (_lock)
        {
            if (_early is null)
            {
                Apply(parameters);
                Version = Interlocked.Increment(ref _lastVersion);
            }
            else if ((_earlyBytes += JsonMarshal.GetRawUtf8Value(parameters).Length) <= MaxEarlyBytes)
            {
                _early.Add(parameters);
            }
        }
    }

    /// <summary>Writes the module's member of the document <c>module_metrics</c>.</summary>
    /// <param name="ofHost">From <see cref="FromGauges"/>. A metric of the module hides one of these with the same name.</param>
    public void Write(Utf8JsonWriter writer, RunMetrics? ofHost = null)
    {
        lock (_lock)
        {
            writer.WriteStartArray();
            foreach (var (_, family) in _families.UnionBy(ofHost?._families ?? [], static pair => pair.Key))
            {
                family.Write(writer);
            }

            writer.WriteEndArray();
        }
    }

    private void Apply(JsonElement parameters)
    {
        // Removals first: they make room, and a series that is in both lists was created again.
        ForEach(parameters, "removed", Remove);
        ForEach(parameters, "series", Set);
    }

    private void ForEach(JsonElement parameters, string list, Action<Family, JsonElement> apply)
    {
        if (!parameters.TryGetProperty(list, out var updates) || updates.ValueKind != JsonValueKind.Array)
        {
            return;
        }

        foreach (var update in updates.EnumerateArray())
        {
            var name = CallParameters.TextOrNull(update, "name") ?? "";
            try
            {
                apply(_families.GetValueOrDefault(name) ?? throw new FormatException("the metric is not declared"), update);
            }
            catch (FormatException error)
            {
                WarnOnce($"dropped an update of the metric '{CallParameters.Line(name)}': {error.Message}");
            }
        }
    }

    private void Remove(Family family, JsonElement update)
    {
        if (family.Series.Remove(MetricSeries.KeyOf(MetricSeries.ReadLabels(update, family.Metric))))
        {
            _used -= family.Metric.SeriesCost;
            IsOverLimit = false;
        }
    }

    private void Set(Family family, JsonElement update)
    {
        var series = MetricSeries.Read(update, family.Metric);
        var key = MetricSeries.KeyOf(series.Labels);
        var before = family.Series.GetValueOrDefault(key);
        if (family.Metric.Type == "counter" && series.Value < 0)
        {
            throw new FormatException("a counter cannot be negative");
        }

        var cost = before is null ? family.Metric.SeriesCost : 0;
        if (_used + cost <= limit)
        {
            _used += cost;
            family.Series[key] = series;
        }
        else if (!IsOverLimit)
        {
            IsOverLimit = true;
            warn($"dropped a new series of the metric '{family.Metric.Name}': the module may have {limit} (limits.metric_series)");
        }
    }

    private void WarnOnce(string message)
    {
        if (!_hasWarned)
        {
            _hasWarned = true;
            warn($"{message}. Further invalid updates are not logged");
        }
    }

    private sealed class Family(MetricDeclaration metric)
    {
        public MetricDeclaration Metric => metric;

        public SortedDictionary<string, MetricSeries> Series { get; } = new(StringComparer.Ordinal);

        public void Write(Utf8JsonWriter writer)
        {
            writer.WriteStartObject();
            writer.WriteString("name", metric.Name);
            writer.WriteString("type", metric.Type);
            writer.WriteString("help", metric.Help);
            writer.WriteString("unit", metric.Unit);
            writer.WriteStartArray("labels");
            foreach (var label in metric.Labels)
            {
                writer.WriteStringValue(label);
            }

            writer.WriteEndArray();
            writer.WriteStartArray("buckets");
            foreach (var bound in metric.Buckets)
            {
                writer.WriteNumberValue(bound);
            }

            writer.WriteEndArray();
            writer.WriteStartArray("series");
            foreach (var series in Series.Values)
            {
                series.Write(writer);
            }

            writer.WriteEndArray();
            writer.WriteEndObject();
        }
    }
}
