using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Runs mgrp alone with 1,000 and with 10,000 OSDs. No cost may grow faster than the cluster.</summary>
internal sealed class ScaleGrowth : IBenchmark
{
    public string Name => "scale growth";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if (Tool.FindObstacle("crushtool", "ceph-mgr") is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        var small = pace.IsQuick ? new ClusterSize(400, 8192) : new ClusterSize(1000, 32768);
        var large = pace.IsQuick ? new ClusterSize(800, 16384) : new ClusterSize(10000, 262144);
        var smallResults = await MeasureAsync(small, report);
        var largeResults = await MeasureAsync(large, report);
        if (ScaleComparison.ReportFailures(report, Name, [.. smallResults, .. largeResults]))
        {
            return;
        }

        var largeMedians = StepResult.Medians(largeResults);
        var growth = (double)large.Osds / small.Osds;
        foreach (var before in StepResult.Medians(smallResults))
        {
            var after = largeMedians.Single(step => step.Name == before.Name); // Only the large cluster creates several pools.
            var cpu = FormattableString.Invariant($"{before.CpuSeconds:0.00} to {after.CpuSeconds:0.00} CPU s");
            var memory = FormattableString.Invariant($"{before.MemoryMib:0} to {after.MemoryMib:0} MiB");
            report.AddFigure(Name, $"{after.Name}, CPU", after.CpuSeconds / before.CpuSeconds, "x", growth, cpu);
            report.AddFigure(Name, $"{after.Name}, memory", after.MemoryMib / before.MemoryMib, "x", growth, memory);
        }

        ScaleComparison.ReportStability(report, Name, largeResults);
    }

    private Task<IReadOnlyList<StepResult>> MeasureAsync(ClusterSize size, Report report) =>
        ScaleComparison.MeasureAsync(ceph: null, size, (cluster, meter) => StepsAsync(cluster, meter, report));

    private async Task StepsAsync(ScaleCluster cluster, StepMeter meter, Report report)
    {
        var monitors = new MonitorSteps(cluster, meter);
        await monitors.BootAndCreatePoolsAsync();
        await using var daemon = await ScaleManager.StartAsync(cluster);
        var manager = new ManagerSteps(cluster, daemon, meter);
        await manager.StartAndConnectAsync();
        await StepMeter.RepeatAsync(manager.ReportSteadilyAsync);
        await manager.DumpPgsAsync();
        await manager.OptimizeAsync();
        await manager.ScrapeAsync();
        await monitors.FailRackAsync();
        await manager.MarkOutAsync();
        report.AddFigure(Name, $"module restarts, {cluster.Size.Osds} OSDs", await daemon.CountModuleRestartsAsync(), "", goal: 0);
    }
}
