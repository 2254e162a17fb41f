using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A module's metrics: enforces its limit on series, and sends changed series together, shortly after the first change.</summary>
internal sealed class MetricBatch : IAsyncDisposable
{
    private const int DefaultLimit = 50_000;
    private const int SeriesPerMessage = 200;
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(250);

    private readonly IHostChannel _channel;
    private readonly ILogger _log;
    private readonly long _limit;
    private readonly Lock _sending = new(); // Values are absolute, so an older message must never overtake a newer one.
    private readonly Lock _gate = new(); // Taken last: a family holds its own lock while it calls this class.
    private readonly Timer _timer;
    private Metric[] _metrics = [];
    private long _used;
    private bool _hasWarned;
    private bool _isPending;
    private bool _isRunning;

    public MetricBatch(IHostChannel channel, ILogger log, JsonElement initialize)
    {
        _channel = channel;
        _log = log;
        var limits = Replies.Member(initialize, "limits") ?? default;
        _limit = Replies.Member(limits, "metric_series") is null ? DefaultLimit : Replies.Integer(limits, "metric_series");
        _timer = new Timer(_ => Flush());
    }

    /// <summary>Takes over the module's metrics.</summary>
    /// <param name="module">The module.</param>
    /// <param name="services">Its container, if it has one.</param>
    /// <param name="warnings">Receives a message for each metric that cannot be exported.</param>
    /// <returns>Their declarations.</returns>
    public JsonArray Declare(MgrModule module, ModuleServices? services, List<string> warnings)
    {
        Metric[] metrics = [.. InFields(module).Concat(module.ListMetrics()).Distinct()];
        if (metrics.GroupBy(static metric => metric.Name).FirstOrDefault(static group => group.Count() > 1) is { } twice)
        {
            throw new ModuleCallException(-ErrorCode.Exists, $"{module.GetType().Name} has two metrics '{twice.Key}'; rename one.");
        }

        var discovery = new MetricDiscovery(module.GetType().Assembly);
        Array.ForEach(metrics, discovery.Search);
        discovery.Search(module);
        services?.FindMetrics(discovery);
        warnings.AddRange(discovery.Warnings);
        _metrics = metrics = [.. discovery.Metrics];
        Array.ForEach(metrics, metric => metric.Family.Attach(this));
        return [.. metrics.Select(static metric => metric.Family.Declaration(metric.Unit))];
    }

    /// <summary>Nothing is sent earlier, because until then the previous run is still the active one.</summary>
    public void Start()
    {
        lock (_gate)
        {
            _isRunning = true;
        }

        Flush();
    }

    public bool TryReserve(int weight, string metric)
    {
        lock (_gate)
        {
            if (_used + weight <= _limit)
            {
                _used += weight;
                return true;
            }

            if (_hasWarned)
            {
                return false;
            }

            _hasWarned = true;
        }

        _log.LogWarning(
            "dropped a new series of the metric {Metric}, because the module has reached its limit of {Limit} series; "
                + "use fewer label values, or raise limits.metric_series in plugin.json",
            metric,
            _limit);
        return false;
    }

    public void Release(int weight)
    {
        lock (_gate)
        {
            _used -= weight;
        }
    }

    public void OnChanged()
    {
        lock (_gate)
        {
            if (_isRunning && !_isPending)
            {
                _timer.Change(Delay, Timeout.InfiniteTimeSpan);
            }

            _isPending = true;
        }
    }

    /// <summary>When it returns, every earlier update is on its way to the host.</summary>
    public void Flush()
    {
        if (_metrics.Length == 0)
        {
            return;
        }

        lock (_sending)
        {
            lock (_gate)
            {
                if (!_isRunning || !_isPending)
                {
                    return;
                }

                _isPending = false;
            }

            List<JsonObject> changed = [];
            List<JsonObject> removed = [];
            Array.ForEach(_metrics, metric => metric.Family.TakeChanges(changed, removed));

            // Removals go first, because they make room under the host's limit.
            Send("removed", removed);
            Send("series", changed);
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isRunning = false;
        }

        return _timer.DisposeAsync();
    }

    private static IEnumerable<Metric> InFields(MgrModule module)
    {
        const BindingFlags Own =
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;
        for (var type = module.GetType(); type != typeof(MgrModule); type = type.BaseType!)
        {
            foreach (var field in type.GetFields(Own).Where(static field => field.FieldType.IsAssignableTo(typeof(Metric))))
            {
                // A static metric would keep its values from one test to the next, and a later one would never be exported.
                yield return (field.IsStatic ? null : field.GetValue(module)) as Metric ?? throw new ModuleCallException(
                    -ErrorCode.Invalid, $"{type.Name}.{field.Name} is a metric, so it must be an instance field with an initializer.");
            }
        }
    }

    private void Send(string member, List<JsonObject> series)
    {
        foreach (var part in series.Chunk(SeriesPerMessage))
        {
            _channel.Notify("metrics", new JsonObject { [member] = new JsonArray(part) });
        }
    }
}
