using System.Text.Json;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Rest.History;

/// <summary>Samples what the console plots, every ten seconds. The samples are in memory, and a new run starts without any.</summary>
internal sealed class HistoryRecorder(ModuleHost host)
{
    private const int Seconds = 10;

    private static readonly string[] Rates =
        ["read_bytes_sec", "write_bytes_sec", "recovering_bytes_per_sec", "read_op_per_sec", "write_op_per_sec"];

    private readonly ClusterView _cluster = new(host);
    private volatile Dictionary<string, (TimeSeries Series, double Cpu, double Calls)> _modules = [];

    public TimeSeries Pgs { get; } = new();

    public TimeSeries Throughput { get; } = new();

    public MetricHistory Metrics { get; } = new();

    public PoolGrowth Pools { get; } = new(host.Store, host.Time);

    public TimeSeries OfModule(string name) => _modules.GetValueOrDefault(name).Series ?? new TimeSeries();

    public async Task RecordAsync(ILogger log, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(Seconds), host.Time);
        for (var tick = 1; await timer.WaitForNextTickAsync(cancellationToken); tick++)
        {
            try
            {
                var now = host.Time.GetUtcNow().ToUnixTimeSeconds();
                NoteModules(now, await _cluster.ModulesAsync(cancellationToken));
                Metrics.Record(now, await _cluster.FindAsync(MetricHistory.DocumentName, cancellationToken) ?? default);
                var status = await _cluster.GetAsync("pg_status", cancellationToken);
                Throughput.Add(now, [.. Rates.Select(rate => (rate, status.Number(rate)))]);
                var states = status.GetProperty("pgs_by_state").EnumerateArray();
                Pgs.Add(
                    now, [.. states.Select(static one => ($"{one.GetProperty("state_name")}", one.GetProperty("count").GetDouble()))]);

                // Runs only every five minutes, which also skips the time after a failover when pools look empty.
                if (tick % (300 / Seconds) == 0)
                {
                    await Pools.KeepAsync(_cluster, cancellationToken);
                }
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                log.LogWarning("Cannot record a sample for the console's charts: {Reason}", error.Message);
            }
        }
    }

    private void NoteModules(long now, JsonElement listed)
    {
        Dictionary<string, (TimeSeries, double, double)> modules = [];
        foreach (var module in listed.GetList(static json => new ModuleStatusReader(json)).Where(static module => module.Runs > 0))
        {
            var (series, cpu, calls) = _modules.GetValueOrDefault(module.Name, (new TimeSeries(), module.CpuSeconds, module.Calls));
            series.Add(
                now,
                ("cpu_percent", 100 * Rate(module.CpuSeconds, cpu)), ("rss_bytes", module.RssBytes),
                ("calls_per_s", Rate(module.Calls, calls)), ("latency_p99_ms", module.LatencyP99Ms), ("restarts", module.Restarts));
            modules[module.Name] = (series, module.CpuSeconds, module.Calls);
        }

        _modules = modules;

        static double Rate(double total, double before) => Math.Round(Math.Max(0, total - before) / Seconds, 4);
    }
}
