using System.IO.Compression;
using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Prometheus.Images;
using MgrPlatform.Plugins.Prometheus.Metrics;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>Serves <c>/metrics</c> from the current cluster state.</summary>
internal sealed class Exporter(ModuleHost host, ImageStats images, ILogger log) : IDisposable
{
    private const string OpenMetrics = "application/openmetrics-text";

    // The port is unauthenticated, so the resources that a client can use are limited.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private readonly SemaphoreSlim _turns = new(4);

    private long _scrapes;
    private long _ticks;
    private string _skipped = "";

    public async Task ReplyAsync(HttpContext context, bool withCounters)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        limit.CancelAfter(Limit);
        await _turns.WaitAsync(limit.Token);
        try
        {
            await ScrapeAsync(context, withCounters, limit.Token);
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose() => _turns.Dispose();

    /// <summary>
    /// Prometheus prefers OpenMetrics, where Ceph's counters lose their type. So the text format is used whenever it is accepted at all.
    /// </summary>
    private static bool NeedsOpenMetrics(IList<MediaTypeHeaderValue> accepted)
    {
        MediaTypeHeaderValue[] Entries(string type) =>
            [.. accepted.Where(entry => entry.MediaType.Equals(type, StringComparison.OrdinalIgnoreCase))];
        static bool Accepts(MediaTypeHeaderValue[]? entries) => entries?.Any(static entry => entry.Quality != 0) == true;

        // The most specific range decides: "text/plain;q=0, */*" refuses text.
        var text = ((string[])["text/plain", "text/*", "*/*"]).Select(Entries).FirstOrDefault(static entries => entries.Length > 0);
        return !Accepts(text) && Accepts(Entries(OpenMetrics));
    }

    private async Task ScrapeAsync(HttpContext context, bool withCounters, CancellationToken cancellationToken)
    {
        var begun = host.Time.GetTimestamp();
        var response = context.Response;
        if (await ClusterSnapshot.ReadAsync(host, cancellationToken) is not { } cluster)
        {
            response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await response.WriteAsync("the manager has just become active and is waiting for OSD reports\n", cancellationToken);
            return;
        }

        var modules = await host.SendCommandAsync(
            CephTarget.Mgr, new JsonObject { ["prefix"] = "module ls", ["format"] = "json" }, cancellationToken);
        var declared = await ClusterSnapshot.ReadAsync(host, "module_metrics", cancellationToken);
        using var table = cluster.HasDaemonReports ? await host.GetCounterTableAsync(cancellationToken) : null;
        if (table is null && Interlocked.Read(ref _scrapes) == 0)
        {
            log.LogWarning("Performance counters and daemon health metrics are not exported: only the active manager has them");
        }

        var counters = table is null ? null : new CounterMetrics(table);
        counters?.AddManager(host.Identity.MgrId);
        if (withCounters)
        {
            counters?.AddDaemons(cluster.Major);
        }

        var asked = context.Request.GetTypedHeaders();
        var isOpen = NeedsOpenMetrics(asked.Accept);
        var isZipped = asked.AcceptEncoding.Any(static coding => coding.Value == "gzip" && coding.Quality != 0);
        response.ContentType = isOpen ? $"{OpenMetrics}; version=1.0.0; charset=utf-8" : "text/plain; version=0.0.4; charset=utf-8";
        response.Headers.ContentEncoding = isZipped ? "gzip" : default(StringValues);
        var output = PipeWriter.Create(
            isZipped ? new GZipStream(response.Body, CompressionLevel.Fastest, leaveOpen: true) : response.Body,
            new StreamPipeWriterOptions(minimumBufferSize: 64 * 1024, leaveOpen: !isZipped));

        var writer = new MetricWriter(output, isOpen);
        var history = HealthHistory.Parse(host.Store.Get(HealthHistory.Key)).With(cluster["health"], host.Time.GetUtcNow(), int.MaxValue);
        DaemonMetrics.Write(writer, cluster, history);
        GatewayMetrics.Write(writer, cluster, withCounters);
        OsdMetrics.Write(writer, cluster);
        PoolMetrics.Write(writer, cluster);
        ModuleMetrics.Write(writer, modules.IsSuccess ? JsonElement.Parse(modules.Output) : default);
        LogSkipped(await DeclaredMetrics.WriteAsync(writer, declared, cancellationToken));
        if (counters is not null)
        {
            await counters.WriteAsync(writer, cancellationToken);
        }

        await images.WriteAsync(writer, cancellationToken);
        WriteOwnTime(writer, host.Time.GetElapsedTime(begun));
        await writer.EndAsync(cancellationToken);
        await output.CompleteAsync();
    }

    private void LogSkipped(List<string> metrics)
    {
        var skipped = string.Join(", ", metrics);
        if (Interlocked.Exchange(ref _skipped, skipped) != skipped && skipped.Length > 0)
        {
            log.LogWarning("These metrics are not exported because another metric has the same full name: {Metrics}", skipped);
        }
    }

    private void WriteOwnTime(MetricWriter writer, TimeSpan took)
    {
        var labels = MetricWriter.Labels(("method", "collect"));
        writer.Family("ceph_prometheus_collect_duration_seconds_sum", "counter", "Total time spent on scrapes");
        writer.Sample(labels, TimeSpan.FromTicks(Interlocked.Add(ref _ticks, took.Ticks)).TotalSeconds);
        writer.Family("ceph_prometheus_collect_duration_seconds_count", "counter", "Number of scrapes");
        writer.Sample(labels, Interlocked.Increment(ref _scrapes));
    }
}
