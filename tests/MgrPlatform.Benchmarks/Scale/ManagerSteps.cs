using System.Diagnostics;
using System.Globalization;
using MgrPlatform.Benchmarks.Ceph;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The work of a large cluster's manager. The cost includes all module processes.</summary>
internal sealed class ManagerSteps(ScaleCluster cluster, ScaleManager manager, StepMeter meter)
{
    public const string Reporting = "30 s of reports every 5 s";
    private const int HandshakesAtOnce = 40;
    private const int ReservedFiles = 500;
    private const int SlicesPerRound = 50;
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SteadyTime = TimeSpan.FromSeconds(30);
    private static readonly string[] OutOsds = ["100"];

    private OsdReports _reports = new(cluster.Map);
    private uint _threshold;
    private int _round;

    public async Task StartAndConnectAsync()
    {
        await meter.MeasureAsync("the manager starts", manager.Processes, manager.UntilReadyAsync);
        FreeFileDescriptors();
        _reports = new OsdReports(cluster.Map);
        await meter.MeasureAsync("all OSDs connect and report", manager.Processes, ConnectAsync);
    }

    public Task ReportSteadilyAsync() => meter.MeasureAsync(Reporting, manager.Processes, ReportForSteadyTimeAsync, settles: false);

    public async Task StayIdleAsync()
    {
        await Task.Delay(ReportPeriod); // Modules still work on the last reports.
        await meter.MeasureAsync("30 s with idle sessions", manager.Processes, () => Task.Delay(SteadyTime), settles: false);
    }

    public async Task ShowOsdStatusAsync()
    {
        await ReportRoundAsync();
        await StepMeter.SettleAsync(manager.Processes);
        await meter.MeasureAsync("osd status", manager.Processes, () => cluster.ManagerAsync(new { prefix = "osd status" }), false);
    }

    public Task DumpPgsAsync() => meter.MeasureAsync("mgrp ceph pg dump -f json", manager.Processes, RunPgDumpAsync, settles: false);

    public Task OptimizeAsync() => meter.MeasureAsync(
        "balancer optimize", manager.Processes, () => cluster.ManagerAsync(new { prefix = "balancer optimize", plan = "plan" }), false);

    /// <summary>Lasts until the <c>progress</c> module has created its event.</summary>
    public async Task MarkOutAsync()
    {
        await meter.MeasureAsync("progress after osd out", manager.Processes, MarkOutAndWaitAsync, settles: false);
        await cluster.MonitorAsync(new { prefix = "osd in", ids = OutOsds });
    }

    /// <summary>Only for mgrp: scrapes the bundled exporter.</summary>
    public async Task ScrapeAsync()
    {
        await cluster.MonitorAsync(new { prefix = "mgr module enable", module = "prometheus" });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = ScaleCluster.Timeout };
        await Tool.UntilAsync(() => TryScrapeAsync(http), "/metrics has the OSDs");
        await ReportRoundAsync();
        await StepMeter.SettleAsync(manager.Processes);
        await meter.MeasureAsync("/metrics", manager.Processes, () => http.GetByteArrayAsync(manager.Metrics), settles: false);
    }

    private static int OpenFileLimit()
    {
        const string Name = "Max open files";
        var line = File.ReadLines("/proc/self/limits").Single(static line => line.StartsWith(Name, StringComparison.Ordinal));
        return int.Parse(line[Name.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0], CultureInfo.InvariantCulture);
    }

    /// <summary>Each OSD needs two sockets. Beyond this process's limit, the first OSDs give up their monitor sessions.</summary>
    private void FreeFileDescriptors()
    {
        var missing = (2 * cluster.Osds.Count) + ReservedFiles - OpenFileLimit();
        foreach (var osd in cluster.Osds.Take(missing))
        {
            osd.LeaveMonitor();
        }
    }

    private async Task ConnectAsync()
    {
        var addresses = cluster.Admin.Monitors.Maps.MgrMap!.ActiveAddresses;
        await ScaleCluster.ForEachAsync(
            cluster.Osds, HandshakesAtOnce, async osd => _threshold = (await osd.ConnectToManagerAsync(addresses)).StatsThreshold);
        await ReportRoundAsync();
        var expected = $"{_reports.Pgs.Count} active+clean";
        await Tool.UntilAsync(
            async () => (await cluster.ManagerAsync(new { prefix = "pg stat" })).OutputText.Contains(expected, StringComparison.Ordinal),
            $"the manager reports {expected}");
    }

    private async Task ReportForSteadyTimeAsync()
    {
        for (var round = 0; round < SteadyTime / ReportPeriod; round++)
        {
            await ReportRoundAsync();
        }
    }

    /// <summary>Real OSDs are not in step, so the reports are spread over the period.</summary>
    private async Task ReportRoundAsync()
    {
        var counters = OsdReports.Counters(_threshold, _round);
        using var timer = new PeriodicTimer(ReportPeriod / SlicesPerRound);
        foreach (var slice in cluster.Osds.Chunk(cluster.Osds.Count / SlicesPerRound))
        {
            foreach (var osd in slice)
            {
                osd.SendToManager(counters with { DaemonName = $"{osd.Id}" });
                osd.SendToManager(_reports.Statistics(osd.Id, _round));
            }

            await timer.WaitForNextTickAsync();
        }

        _round++;
    }

    private async Task RunPgDumpAsync()
    {
        const int MinPgBytes = 1000;
        string[] arguments = ["ceph", "-c", cluster.Monitors.Conf, "pg", "dump", "-f", "json"];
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
        if (client.ExitCode != 0 || total < (long)_reports.Pgs.Count * MinPgBytes)
        {
            throw new InvalidOperationException($"pg dump exited with {client.ExitCode} after {total} bytes: {await status}");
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

    private async Task<bool> TryScrapeAsync(HttpClient http)
    {
        try
        {
            var page = await http.GetStringAsync(manager.Metrics);
            return page.Contains($"ceph_osd_op_w{{ceph_daemon=\"osd.{cluster.Osds.Count - 1}\"}}", StringComparison.Ordinal);
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
