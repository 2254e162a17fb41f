using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Quorum.Servers;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Runs the same steps on a large cluster of mgrp and then of Ceph, and reports the ratios of their CPU time.</summary>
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
        var meter = new StepMeter(cluster);
        await meter.TryAsync("the remaining steps", async () =>
        {
            await cluster.StartAsync();
            await steps(cluster, meter);
        });
        return meter.Results;
    }

    /// <returns>Whether a step failed.</returns>
    public static bool ReportFailures(Report report, string benchmark, IEnumerable<StepResult> results)
    {
        var failed = results.Where(static step => step.Error is not null).ToList();
        failed.ForEach(step => report.Fail(benchmark, step.Name, step.Error!));
        return failed.Count > 0;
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

        var chosen = ScaleSelection.Size ?? (pace.IsQuick ? QuickSize : size);
        var mgrpRuns = ScaleSelection.Includes(ScaleProduct.Mgrp) ? await MeasureAsync(new OurServers(), chosen, steps) : [];
        var cephRuns = ScaleSelection.Includes(ScaleProduct.Ceph) ? await MeasureAsync(new CephServers(), chosen, steps) : [];
        var mgrp = StepResult.Medians(mgrpRuns);
        var ceph = StepResult.Medians(cephRuns);
        foreach (var step in mgrp.Concat(ceph).Select(static result => result.Name).Distinct())
        {
            ReportStep(report, step, mgrp.Find(result => result.Name == step), ceph.Find(result => result.Name == step));
        }

        ReportStability(report, Name, mgrpRuns.Count > 0 ? mgrpRuns : cephRuns);
    }

    private static double GoalOf(StepResult step) => step.Name switch
    {
        ManagerSteps.Reporting => 0.25,
        ManagerSteps.Idling or ManagerSteps.Connecting => 0.5,
        ManagerSteps.Starting => 0.8,
        _ when step.Name.Contains(ReadCommands.OkToStop, StringComparison.Ordinal) => 0.5,
        _ => step.Runs > 1 ? 1 : Parity,
    };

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
        await monitors.PrepareAsync();
        await RunPartAsync(ScalePart.Maps, () => StepMeter.RepeatAsync(monitors.FetchFullMapsAsync));
        await RunPartAsync(ScalePart.Restarts, () => StartAndKillManagersAsync(cluster, meter));
        await using (var daemon = await ScaleManager.StartAsync(cluster))
        {
            var manager = new ManagerSteps(cluster, daemon, meter);
            var commands = new CommandSteps(cluster, daemon, manager, meter);
            await manager.StartAndConnectAsync();
            await RunPartAsync(ScalePart.Reports, () => StepMeter.RepeatAsync(manager.ReportSteadilyAsync));
            await RunPartAsync(ScalePart.Idle, manager.StayIdleAsync);
            await RunPartAsync(ScalePart.Commands, () => commands.RunAsync(ReadCommands.List().FindAll(ScaleSelection.Includes)));
            await RunPartAsync(ScalePart.Changes, manager.OptimizeAsync);
            await RunPartAsync(ScalePart.Changes, manager.MarkOutAsync);
        }

        await RunPartAsync(ScalePart.Changes, monitors.SetUpmapsAsync);

        Task RunPartAsync(ScalePart part, Func<Task> run) =>
            ScaleSelection.Includes(part) ? meter.TryAsync($"part {part}", run) : Task.CompletedTask;
    }

    /// <summary>The manager that runs the other steps supplies the last sample.</summary>
    private static async Task StartAndKillManagersAsync(ScaleCluster cluster, StepMeter meter)
    {
        for (var run = 1; run < StepMeter.Repeats; run++)
        {
            try
            {
                await using var daemon = await ScaleManager.StartAsync(cluster);
                await new ManagerSteps(cluster, daemon, meter).StartAndConnectAsync();
            }
            finally
            {
                await cluster.FailManagerAsync();
            }
        }
    }

    private void ReportStep(Report report, string step, StepResult? mgrp, StepResult? ceph)
    {
        var note = $"mgrp: {mgrp?.ToString() ?? "not run"}; Ceph: {ceph?.ToString() ?? "not run"}";
        if ((mgrp?.Error ?? ceph?.Error) is not null)
        {
            report.Fail(Name, step, note);
        }
        else if (mgrp is not null && ceph is { IsUnsupported: false })
        {
            ReportRatios(report, mgrp, ceph, note);
        }
        else if ((mgrp ?? ceph) is { IsUnsupported: false } alone)
        {
            var seconds = alone.RepeatedSeconds ?? alone.CpuSeconds;
            report.Add(new Measurement(Name, step, alone.Runs, seconds * 1000, null, "CPU ms", null, note, null));
        }
    }

    private void ReportRatios(Report report, StepResult mgrp, StepResult ceph, string note)
    {
        var runs = Math.Min(mgrp.Runs, ceph.Runs);

        // A first call finds cold CPU caches, so it is never compared with a repeated one.
        var ratio = (mgrp.RepeatedSeconds / ceph.RepeatedSeconds) ?? (mgrp.CpuSeconds / ceph.CpuSeconds);
        report.Add(new Measurement(Name, mgrp.Name, runs, ratio, null, "x Ceph", GoalOf(mgrp), note, null));
        if (mgrp.Name == ManagerSteps.Reporting)
        {
            report.AddFigure(Name, "memory with modules, during reports", mgrp.MemoryMib / ceph.MemoryMib, "x Ceph", goal: 0.5);
        }
        else if (mgrp.Name == MonitorSteps.Upmaps)
        {
            report.AddFigure(Name, "epochs for the upmaps", mgrp.Epochs, "", goal: ceph.Epochs);
        }
    }
}
