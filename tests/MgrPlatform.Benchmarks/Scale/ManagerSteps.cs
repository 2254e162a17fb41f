using System.Diagnostics;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The work of a large cluster's manager. The cost includes all module processes.</summary>
internal sealed class ManagerSteps(ScaleCluster cluster, ScaleManager manager, StepMeter meter)
{
    public const string Starting = "the manager starts";
    public const string Connecting = "all OSDs connect and report";
    public const string Reporting = "10 s of reports every 5 s";
    public const string Idling = "a minute with idle sessions";
    private static readonly TimeSpan TickPeriod = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan SteadyTime = TimeSpan.FromSeconds(10); // A multiple of both periods.
    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(1); // The period of pg_autoscaler and of the keepalives.
    private static readonly string[] OutOsds = ["100"];

    private readonly OsdLoad _load = new(cluster);

    public async Task StartAndConnectAsync()
    {
        await meter.MeasureAsync(Starting, manager.Processes, manager.UntilReadyAsync, sinceStart: true);
        _load.FollowMap();
        await meter.MeasureAsync(Connecting, manager.Processes, _load.ConnectAsync);
    }

    public Task ReportSteadilyAsync() => meter.MeasureAsync(Reporting, manager.Processes, ReportForSteadyTimeAsync, settles: false);

    /// <summary>The first period is not measured, because the modules still work on the OSDs' first reports.</summary>
    public async Task WarmUpAndReportAsync()
    {
        await ReportForSteadyTimeAsync();
        await ReportSteadilyAsync();
    }

    public async Task StayIdleAsync()
    {
        await Task.Delay(OsdReports.Period); // Modules still work on the last reports.
        await meter.MeasureAsync(Idling, manager.Processes, () => Task.Delay(IdleTime), settles: false);
    }

    /// <summary>Reports all PGs of the current map, and waits until the manager has published them.</summary>
    public async Task RefreshAsync()
    {
        _load.FollowMap();
        await _load.ReportRoundAsync();
        await Task.Delay(TickPeriod);
        await StepMeter.SettleAsync(manager.Processes);
    }

    public Task ReportDuringAsync(Func<Task> work) => _load.ReportDuringAsync(work);

    public Task DumpPgsAsync() =>
        meter.MeasureAsync("mgrp ceph pg dump -f json", manager.Processes, () => RunPgDumpAsync("json"), settles: false);

    public Task OptimizeAsync() => meter.MeasureAsync(
        "balancer optimize", manager.Processes, () => cluster.ManagerAsync(new { prefix = "balancer optimize", plan = "plan" }), false);

    /// <summary>Lasts until the <c>progress</c> module has created its event.</summary>
    public async Task MarkOutAsync()
    {
        const string Name = "progress after osd out";
        if (cluster.Ceph?.Release == CephRelease.Tentacle)
        {
            meter.Add(new StepResult(Name) { IsUnsupported = true }); // By default, its module does not follow the OSD map.
            return;
        }

        await meter.MeasureAsync(Name, manager.Processes, MarkOutAndWaitAsync, settles: false);
        await cluster.MonitorAsync(new { prefix = "osd in", ids = OutOsds });
    }

    /// <summary>Only for mgrp: scrapes the bundled exporter.</summary>
    public async Task ScrapeAsync()
    {
        await EnableExporterAsync();
        await FetchMetricsAsync();
        await RefreshAsync();
        await meter.MeasureAsync("/metrics", manager.Processes, FetchMetricsAsync, settles: false);
    }

    public Task EnableExporterAsync() => cluster.MonitorAsync(new { prefix = "mgr module enable", module = "prometheus" });

    /// <returns>The size of the first page that has all OSDs.</returns>
    public async Task<long> FetchMetricsAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = ScaleCluster.Timeout };
        long? size = null;
        await Tool.UntilAsync(async () => (size = await TryScrapeAsync(http)) is not null, "/metrics has the OSDs");
        return size!.Value;
    }

    /// <returns>The size of the output.</returns>
    public async Task<long> RunPgDumpAsync(string format)
    {
        var minPgBytes = format == "json" ? 1000 : 100;
        string[] arguments = ["ceph", "-c", cluster.Daemons.Conf, "pg", "dump", "-f", format];
        var start = new ProcessStartInfo(Tool.Mgrp, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var client = Tool.Start(start);
        var status = client.StandardError.ReadToEndAsync();
        using var timeout = new CancellationTokenSource(ScaleCluster.Timeout);
        using var killing = timeout.Token.Register(client.Kill);
        var buffer = new byte[1 << 20];
        var total = 0L;
        while (await client.StandardOutput.BaseStream.ReadAsync(buffer) is var read and > 0)
        {
            total += read;
        }

        await client.WaitForExitAsync();
        if (client.ExitCode != 0 || total < (long)_load.PgCount * minPgBytes)
        {
            throw new InvalidOperationException($"pg dump exited with {client.ExitCode} after {total} bytes: {await status}");
        }

        return total;
    }

    private async Task ReportForSteadyTimeAsync()
    {
        for (var round = 0; round < SteadyTime / OsdReports.Period; round++)
        {
            await _load.ReportRoundAsync();
        }
    }

    private async Task MarkOutAndWaitAsync()
    {
        await cluster.MonitorAsync(new { prefix = "osd out", ids = OutOsds });
        await Tool.UntilAsync(
            async () =>
            {
                var events = await cluster.ManagerAsync(new { prefix = "progress json" });
                return events.OutputText.Contains($"osd.{OutOsds[0]} marked out", StringComparison.Ordinal);
            },
            "the progress module has an event");
    }

    private async Task<long?> TryScrapeAsync(HttpClient http)
    {
        try
        {
            var page = await http.GetStringAsync(manager.Metrics);
            var lastOsd = $"ceph_osd_op_w{{ceph_daemon=\"osd.{cluster.Osds.Count - 1}\"}}";
            return page.Contains(lastOsd, StringComparison.Ordinal) ? page.Length : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
