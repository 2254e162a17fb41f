using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>
/// Runs the same steps on a large cluster of mgrp and of each Ceph release, and reports mgrp's CPU time relative to the faster release.
/// </summary>
internal sealed class ScaleComparison(string name, ClusterSize size, Func<ScaleCluster, StepMeter, Task> steps) : IBenchmark
{
    private static readonly ClusterSize QuickSize = new(400, 8192);

    public static ScaleComparison OfMonitors { get; } = new("scale monitors", new ClusterSize(4000, 131072), RunMonitorStepsAsync);

    public static ScaleComparison OfManager { get; } = new("scale manager", new ClusterSize(1000, 32768), RunManagerStepsAsync);

    public string Name => name;

    public bool IsOnDemand => true;

    public static async Task<IReadOnlyList<StepResult>> MeasureAsync(
        CephInstallation? ceph, ClusterSize size, Func<ScaleCluster, StepMeter, Task> steps)
    {
        await using var cluster = new ScaleCluster(ceph, size);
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
        if ((ComparedCeph.Pacific.FindObstacle() ?? Tool.FindObstacle("crushtool")) is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        var chosen = ScaleSelection.Size ?? (pace.IsQuick ? QuickSize : size);
        var products = new Dictionary<string, List<StepResult>>();
        if (ScaleSelection.Includes(ScaleProduct.Mgrp))
        {
            var results = await MeasureAsync(ceph: null, chosen, steps);
            ReportStability(report, Name, results);
            products[ScaleRatios.Mgrp] = StepResult.Medians(results);
        }

        foreach (var release in ComparedCeph.All.Where(ScaleSelection.Includes))
        {
            if (release.FindObstacle() is { } missing)
            {
                report.Skip(Name, $"Ceph {release.Version()}", missing);
                continue;
            }

            products[$"Ceph {release.Version()}"] = StepResult.Medians(await MeasureAsync(release, chosen, steps));
        }

        new ScaleRatios(report, Name, products).ReportAll();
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
        await monitors.PrepareAsync();
        await RunPartAsync(meter, ScalePart.Maps, () => StepMeter.RepeatAsync(monitors.FetchFullMapsAsync));
        await RunPartAsync(meter, ScalePart.Commands, () => CommandSteps.CreateSampleDataAsync(cluster));
        var managers = ScaleSelection.Includes(ScalePart.Restarts) ? StepMeter.Repeats : 1;
        for (var run = 1; run <= managers; run++)
        {
            await RunOneManagerAsync(cluster, meter, isLast: run == managers);
            await cluster.FailManagerAsync();
        }

        if (cluster.Ceph is null)
        {
            await RunPartAsync(meter, ScalePart.Limit, () => BareReceiver.MeasureAsync(cluster.Map, meter));
        }

        await RunPartAsync(meter, ScalePart.Changes, monitors.SetUpmapsAsync);
    }

    /// <param name="isLast">Only the last manager runs the steps that change the cluster.</param>
    private static async Task RunOneManagerAsync(ScaleCluster cluster, StepMeter meter, bool isLast)
    {
        await using var daemon = await ScaleManager.StartAsync(cluster);
        var manager = new ManagerSteps(cluster, daemon, meter);
        var commands = new CommandSteps(cluster, daemon, manager, meter);
        await manager.StartAndConnectAsync();
        await RunPartAsync(meter, ScalePart.Reports, manager.WarmUpAndReportAsync);
        await RunPartAsync(meter, ScalePart.Idle, manager.StayIdleAsync);
        await RunPartAsync(meter, ScalePart.Commands, () => commands.RunAsync(ReadCommands.List().FindAll(ScaleSelection.Includes)));
        if (isLast)
        {
            await RunPartAsync(meter, ScalePart.Changes, manager.OptimizeAsync);
            await RunPartAsync(meter, ScalePart.Changes, manager.MarkOutAsync);
        }
    }

    private static Task RunPartAsync(StepMeter meter, ScalePart part, Func<Task> run) =>
        ScaleSelection.Includes(part) ? meter.TryAsync($"part {part}", run) : Task.CompletedTask;
}
