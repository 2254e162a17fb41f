using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Quorum.Servers;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Runs the same steps on a large cluster of mgrp and then of Ceph, and reports the ratios of their CPU time.</summary>
/// <remarks>For profiling, <c>MGRP_SCALE=OSDS,PGS</c> runs only mgrp at that size, or only Ceph with
/// <c>MGRP_SCALE_PRODUCT=ceph</c>.</remarks>
internal sealed class ScaleComparison(string name, ClusterSize size, Func<ScaleCluster, StepMeter, Task> steps) : IBenchmark
{
    private const double Parity = 1.2; // One run varies by about this much.
    private static readonly ClusterSize QuickSize = new(400, 8192);

    public static ScaleComparison OfMonitors { get; } = new("scale monitors", new ClusterSize(4000, 131072), RunMonitorStepsAsync);

    public static ScaleComparison OfManager { get; } = new("scale manager", new ClusterSize(1000, 32768), RunManagerStepsAsync);

    public string Name => name;

    public bool IsOnDemand => true;

    public static async Task<IReadOnlyList<StepResult>> MeasureAsync(
        MonitorServers monitors, ClusterSize size, Func<ScaleCluster, StepMeter, Task> steps)
    {
        await using var cluster = new ScaleCluster(monitors, size);
        await cluster.StartAsync();
        var meter = new StepMeter(cluster);
        await steps(cluster, meter);
        return meter.Results;
    }

    public static void ReportStability(Report report, string benchmark, IReadOnlyList<StepResult> results)
    {
        report.AddFigure(benchmark, "elections", results.Sum(static step => step.Elections), "", goal: 0);
        report.AddFigure(benchmark, "dropped sessions", results.Sum(static step => step.DroppedSessions), "", goal: 0);
    }

    public async Task RunAsync(Report report, Pace pace)
    {
        if ((CephServers.FindObstacle() ?? Tool.FindObstacle("crushtool", "ceph-mgr")) is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        if (ClusterSize.Parse(Environment.GetEnvironmentVariable("MGRP_SCALE")) is { } profiled)
        {
            var isCeph = Environment.GetEnvironmentVariable("MGRP_SCALE_PRODUCT") == "ceph";
            ReportStability(report, Name, await MeasureAsync(isCeph ? new CephServers() : new OurServers(), profiled, steps));
            return;
        }

        var chosen = pace.IsQuick ? QuickSize : size;
        var mgrpResults = await MeasureAsync(new OurServers(), chosen, steps);
        var cephResults = await MeasureAsync(new CephServers(), chosen, steps);
        foreach (var (mgrp, ceph) in mgrpResults.Zip(cephResults))
        {
            var goal = mgrp.Name == ManagerSteps.Reporting ? 0.5 : Parity;
            var note = FormattableString.Invariant(
                $"{mgrp.CpuSeconds:0.00} / {ceph.CpuSeconds:0.00} CPU s, {mgrp.MemoryMib:0} / {ceph.MemoryMib:0} MiB");
            report.AddFigure(Name, mgrp.Name, mgrp.CpuSeconds / ceph.CpuSeconds, "x Ceph", goal, note);
            if (mgrp.Name == MonitorSteps.Upmaps)
            {
                report.AddFigure(Name, "epochs for the upmaps", mgrp.Epochs, "", goal: ceph.Epochs);
            }
        }

        ReportStability(report, Name, mgrpResults);
    }

    private static async Task RunMonitorStepsAsync(ScaleCluster cluster, StepMeter meter)
    {
        var monitors = new MonitorSteps(cluster, meter);
        await monitors.BootAndCreatePoolsAsync();
        await monitors.FailHostAsync();
        await monitors.FailRackAsync();
    }

    private static async Task RunManagerStepsAsync(ScaleCluster cluster, StepMeter meter)
    {
        var monitors = new MonitorSteps(cluster, meter);
        await monitors.BootAndCreatePoolsAsync();
        await monitors.FailHostAsync();
        await using (var daemon = await ScaleManager.StartAsync(cluster))
        {
            var manager = new ManagerSteps(cluster, daemon, meter);
            await manager.StartAndConnectAsync();
            await manager.ReportSteadilyAsync();
            await manager.StayIdleAsync();
            await manager.ShowOsdStatusAsync();
            await manager.DumpPgsAsync();
            await manager.OptimizeAsync();
            await manager.MarkOutAsync();
        }

        await monitors.SetUpmapsAsync();
    }
}
