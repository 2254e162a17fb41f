using System.Runtime.CompilerServices;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Metrics;

/// <summary>Collects the metrics of each run, and publishes those of the current runs as a document. Thread-safe.</summary>
internal sealed class ModuleMetrics(ModuleDirectory modules) : IHostFeature
{
    private const string MetricsName = "module_metrics";

    private readonly Lock _lock = new();
    private readonly DocumentSet _documents = new();
    private readonly ConditionalWeakTable<ModuleCalls, RunMetrics> _runs = [];
    private readonly Dictionary<string, RunMetrics> _ofHost = [];
    private long[]? _metricVersions;

    public void Register(FeatureRegistry registry)
    {
        registry.Sections.Add(MetricDeclaration.Section);
        registry.RunLoaded += (run, declarations) => Of(run).Declare([.. declarations.All<MetricDeclaration>()]);
        registry.Notifications.Add("metrics", (run, parameters) => Of(run).Update(parameters));
        registry.Documents.Add(MetricsName, Metrics);
        registry.AddCheck(CheckKind.Limit, () =>
            from agent in modules.All
            let run = agent.Current?.Calls
            where run is not null && Of(run).IsOverLimit
            select $"Module '{agent.Name}' has reached its limit of {run.Plugin.Limits.MetricSeries} metric series; "
                + "new series are dropped");
    }

    /// <summary>Replaces the metrics that the host adds to those of a running module. Null removes them.</summary>
    public void SetHostMetrics(string module, RunMetrics? metrics)
    {
        lock (_lock)
        {
            if (metrics is null)
            {
                _ofHost.Remove(module);
            }
            else
            {
                _ofHost[module] = metrics;
            }

            _metricVersions = null;
        }
    }

    private RunMetrics Of(ModuleCalls run) => _runs.GetValue(run, static run =>
        new RunMetrics(run.Plugin.Limits.MetricSeries, warning => run.Agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, warning)));

    private Document? Metrics()
    {
        lock (_lock)
        {
            List<(string Module, RunMetrics Metrics)> sources = [];
            foreach (var agent in modules.All)
            {
                if (agent.Current is { Calls: { } calls } run
                    && (run.Declarations.All<MetricDeclaration>().Any() || _ofHost.ContainsKey(agent.Name)))
                {
                    sources.Add((agent.Name, Of(calls)));
                }
            }

            long[] versions = [.. sources.Select(static source => source.Metrics.Version)];
            if (_metricVersions is null || !versions.AsSpan().SequenceEqual(_metricVersions))
            {
                _documents.Publish(MetricsName, JsonBytes.Write(writer => WriteMetrics(writer, sources)));
                _metricVersions = versions;
            }

            return _documents.Find(MetricsName);
        }
    }

    private void WriteMetrics(Utf8JsonWriter writer, List<(string Module, RunMetrics Metrics)> sources)
    {
        writer.WriteStartObject();
        foreach (var (module, metrics) in sources)
        {
            writer.WritePropertyName(module);
            metrics.Write(writer, _ofHost.GetValueOrDefault(module));
        }

        writer.WriteEndObject();
    }
}
