using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The peak memory of the mgrp manager, without its modules, while it sends its largest replies and 10,000 OSDs report.</summary>
internal sealed class ScaleMemory : IBenchmark
{
    private const double MaxGrowth = 1.5;
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(15);

    public string Name => "scale memory";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if (Tool.FindObstacle("crushtool", "ceph-mgr") is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        var size = ScaleSelection.Size ?? ClusterSize.Of(pace.IsQuick ? 400 : 10000);
        var results = await ScaleComparison.MeasureAsync(ceph: null, size, (cluster, meter) => StepsAsync(cluster, meter, report));
        ScaleComparison.ReportFailures(report, Name, results);
        ScaleComparison.ReportStability(report, Name, results);
    }

    private static string WithModules(ProcessTree manager) => FormattableString.Invariant($"PSS with modules {manager.MemoryMib():0} MiB");

    private async Task StepsAsync(ScaleCluster cluster, StepMeter meter, Report report)
    {
        await new MonitorSteps(cluster, meter).PrepareAsync();
        await using var daemon = await ScaleManager.StartAsync(cluster);
        var manager = new ManagerSteps(cluster, daemon, meter);
        await manager.StartAndConnectAsync();
        await manager.EnableExporterAsync();
        var steady = new Samples();
        await StepMeter.RepeatAsync(async () =>
        {
            await manager.ReportSteadilyAsync();
            steady.Add(daemon.Processes.OwnResidentMib());
        });
        report.Add(Name, "steady state", steady, "MiB", note: WithModules(daemon.Processes));

        await MeasureAsync("scrape", manager.FetchMetricsAsync);
        await MeasureAsync("pg dump", () => manager.RunPgDumpAsync("plain"));
        await MeasureAsync("pg dump -f json", () => manager.RunPgDumpAsync("json"));
        report.AddFigure(Name, "module restarts", await daemon.CountModuleRestartsAsync(), "", goal: 0);

        Task MeasureAsync(string name, Func<Task<long>> request) => meter.TryAsync(name, () => manager.ReportDuringAsync(async () =>
        {
            var replyMib = 0.0;
            var peak = await daemon.Processes.OwnPeakMibAsync(async () => replyMib = await request() / ProcessTree.Mib);
            var note = FormattableString.Invariant($"reply {replyMib:0.0} MiB, {WithModules(daemon.Processes)}");
            report.AddFigure(Name, $"{name}, peak", peak, "MiB", goal: (MaxGrowth * steady.P50) + replyMib, note);
            await Task.Delay(RecoveryTime);
            var later = $"{name}, {RecoveryTime.Seconds} s later";
            report.AddFigure(Name, later, daemon.Processes.OwnResidentMib(), "MiB", note: WithModules(daemon.Processes));
        }));
    }
}
