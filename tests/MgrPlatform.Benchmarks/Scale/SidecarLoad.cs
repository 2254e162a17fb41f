using System.Diagnostics;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Threading;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The CPU time of ceph-mgr at 1,000 OSDs, alone and with a sidecar whose module reads <c>pg_stats</c> every 2 s.</summary>
internal sealed class SidecarLoad : IBenchmark
{
    public string Name => "sidecar load";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if ((ComparedCeph.Pacific.FindObstacle() ?? Tool.FindObstacle("crushtool")) is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        var periods = pace.IsQuick ? 3 : 6;
        var results = await ScaleComparison.MeasureAsync(
            ComparedCeph.Pacific, new ClusterSize(1000, 32768), (cluster, meter) => MeasureAsync(cluster, meter, periods));
        if (ScaleComparison.ReportFailures(report, Name, results))
        {
            return;
        }

        var seconds = results.Where(static step => step.Name == ManagerSteps.Reporting).Select(static step => step.CpuSeconds).ToList();
        var (alone, loaded) = (seconds[..periods].Sum(), seconds[periods..].Sum());
        var note = FormattableString.Invariant($"{loaded:0.00} / {alone:0.00} CPU s");
        report.AddFigure(Name, "ceph-mgr with a sidecar", loaded / alone, "x alone", goal: 1.1, note);
    }

    private static async Task MeasureAsync(ScaleCluster cluster, StepMeter meter, int periods)
    {
        await new MonitorSteps(cluster, meter).PrepareAsync();
        await using var manager = await ScaleManager.StartAsync(cluster);
        var steps = new ManagerSteps(cluster, manager, meter);
        await steps.StartAndConnectAsync();
        await ReportAsync();

        var directory = Path.Combine(cluster.Daemons.Folder, "sidecar");
        string[] arguments = ["sidecar", "--dir", directory, "-c", cluster.Daemons.Conf, "--plugin-path", SingleCommand.Module];
        await using var sidecar = await DevPrompt.StartAsync(new ProcessStartInfo(Tool.Mgrp, arguments), CancellationToken.None);
        await Tool.RunAsync(Tool.Mgrp, ["ceph", "--dir", directory, "mgr", "module", "enable", "stats_py"]);
        var reporting = ReportAsync();
        while (!await reporting.CompletesWithinAsync(TimeSpan.FromSeconds(2)))
        {
            await Tool.RunAsync(Tool.Mgrp, ["ceph", "--dir", directory, "count", "pgs"]);
        }

        await reporting;

        async Task ReportAsync()
        {
            for (var period = 0; period < periods; period++)
            {
                await steps.ReportSteadilyAsync();
            }
        }
    }
}
