using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The series of one metric, and which of them the host has not seen yet. Safe from any thread.</summary>
internal sealed class MetricFamily
{
    private const int MaxLabelLength = 256; // The host's limit.

    private static readonly EqualityComparer<string[]> SameLabels = EqualityComparer<string[]>.Create(
        static (left, right) => left.AsSpan().SequenceEqual(right),
        static labels => labels.Aggregate(0, static (hash, label) => HashCode.Combine(hash, label)));

    private readonly Lock _gate = new();
    private readonly Dictionary<string[], Series> _series = new(SameLabels);
    private readonly HashSet<string[]> _removed = new(SameLabels);
    private readonly string _type;
    private readonly string _help;
    private readonly string[] _labels;
    private readonly double[]? _buckets;
    private MetricBatch? _batch;

    public MetricFamily(string name, string type, string help, string[] labels, double[]? buckets)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (buckets is not null
            && (buckets.Length == 0 || !buckets.All(double.IsFinite) || !buckets.Order().Distinct().SequenceEqual(buckets)))
        {
            throw new ArgumentException($"the histogram {name} needs finite buckets in ascending order", nameof(buckets));
        }

        Name = name;
        _type = type;
        _help = help;
        _labels = [.. labels];
        _buckets = buckets;
    }

    public string Name { get; }

    // Prometheus stores each bucket, the bucket +Inf, the sum and the count as a series.
    private int Weight => _buckets is null ? 1 : _buckets.Length + 3;

    public JsonObject Declaration(MetricUnit unit)
    {
        var declaration = new JsonObject { ["name"] = Name, ["type"] = _type, ["help"] = _help, ["labels"] = ProtocolJson.From(_labels) };
        if (_buckets is not null)
        {
            declaration["buckets"] = ProtocolJson.From(_buckets);
        }

        declaration["unit"] = unit == MetricUnit.None ? null : SnakeCase.Of(unit.ToString());
        return declaration;
    }

    /// <summary>Applies the module's limit from now on, also to the series that its constructor created.</summary>
    public void Attach(MetricBatch batch)
    {
        lock (_gate)
        {
            _batch = batch;
            foreach (var labels in _series.Keys.Where(_ => !batch.TryReserve(Weight, Name)).ToList())
            {
                _series.Remove(labels);
            }
        }

        batch.OnChanged();
    }

    public void Update(string[] labels, double value, bool isAbsolute)
    {
        Check(labels);
        lock (_gate)
        {
            var series = _series.GetValueOrDefault(labels);
            var total = isAbsolute ? value : (series?.Value ?? 0) + value;
            if (!double.IsFinite(total))
            {
                throw new ArgumentOutOfRangeException(nameof(value), value, $"the value of the metric {Name} must be finite");
            }

            if ((series ?? Create(labels)) is not { } changed)
            {
                return;
            }

            changed.Value = total;
            changed.IsChanged = true;
            if (_buckets is not null)
            {
                var bucket = Array.BinarySearch(_buckets, value);
                changed.Counts![bucket < 0 ? ~bucket : bucket]++;
            }

            _batch?.OnChanged();
        }
    }

    public void Remove(string[] labels)
    {
        Check(labels);
        lock (_gate)
        {
            if (_series.Remove(labels, out var series))
            {
                Forget(series);
            }
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            foreach (var series in _series.Values)
            {
                Forget(series);
            }

            _series.Clear();
        }
    }

    /// <summary>Moves what the host has not seen to the lists. A series that was removed and created again is in both.</summary>
    public void TakeChanges(List<JsonObject> changed, List<JsonObject> removed)
    {
        lock (_gate)
        {
            removed.AddRange(_removed.Select(Identity));
            _removed.Clear();
            foreach (var series in _series.Values.Where(static series => series.IsChanged))
            {
                var json = Identity(series.Labels);
                json[series.Counts is null ? "value" : "sum"] = series.Value;
                if (series.Counts is not null)
                {
                    json["counts"] = ProtocolJson.From(series.Counts);
                }

                changed.Add(json);
                series.IsChanged = false;
                series.IsKnownToHost = true;
            }
        }
    }

    private JsonObject Identity(string[] labels) => new() { ["name"] = Name, ["labels"] = ProtocolJson.From(labels) };

    private Series? Create(string[] labels)
    {
        if (_batch?.TryReserve(Weight, Name) == false)
        {
            return null;
        }

        var series = new Series([.. labels], _buckets is null ? null : new long[_buckets.Length + 1]);
        _series.Add(series.Labels, series);

        // A gauge that is cleared and set again must not vanish between two messages. A counter must, because it may not decrease.
        series.IsKnownToHost = _type == "gauge" && _removed.Remove(labels);
        return series;
    }

    private void Forget(Series series)
    {
        _batch?.Release(Weight);
        if (series.IsKnownToHost)
        {
            _removed.Add(series.Labels);
            _batch?.OnChanged();
        }
    }

    private void Check(string[] labels)
    {
        if (labels is null || labels.Length != _labels.Length || Array.IndexOf(labels, null) >= 0)
        {
            var expected = _labels.Length == 0 ? "has no labels" : $"needs a value for each of its labels: {string.Join(", ", _labels)}";
            throw new ArgumentException($"the metric {Name} {expected}", nameof(labels));
        }

        if (Array.Exists(labels, static label => label.Length > MaxLabelLength))
        {
            throw new ArgumentException($"a label value of the metric {Name} is longer than {MaxLabelLength} characters", nameof(labels));
        }
    }

    private sealed class Series(string[] labels, long[]? counts)
    {
        public string[] Labels { get; } = labels;

        public long[]? Counts { get; } = counts;

        /// <summary>For a histogram, the sum of its observations.</summary>
        public double Value { get; set; }

        public bool IsChanged { get; set; }

        public bool IsKnownToHost { get; set; }
    }
}
