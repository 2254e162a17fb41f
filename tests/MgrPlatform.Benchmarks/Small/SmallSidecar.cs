using System.Diagnostics;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>An idle sidecar with the four operator modules, next to ceph-mgr in a small cluster.</summary>
/// <remarks>It is measured apart from the managers, because it would load one of them and share pages with the other.</remarks>
internal sealed class SmallSidecar : IBenchmark
{
    private static readonly string[] Modules = ["checkup", "preview", "diagnose", "rebalance"];

    public string Name => "small cluster sidecar";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if (SmallCluster.Installation.FindObstacle() is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        await using var cluster = await SmallCluster.CreateAsync(usesMgrp: false);
        await cluster.StartManagerAsync();
        await cluster.Ceph.UntilSettledAsync(CancellationToken.None);
        List<TreeCost> costs = [];
        for (var run = 0; run < TreeCost.RunsAt(pace); run++)
        {
            costs.Add(await MeasureAsync(cluster, Path.Combine(cluster.Ceph.Folder, $"sidecar{run}")));
        }

        TreeCost.Report(report, Name, "idle", costs);
    }

    private static async Task<TreeCost> MeasureAsync(SmallCluster cluster, string directory)
    {
        var start = new ProcessStartInfo(Tool.Mgrp, ["sidecar", "--dir", directory, "-c", cluster.Ceph.Conf]);
        await using var sidecar = await DevPrompt.StartAsync(start, CancellationToken.None);
        foreach (var module in Modules)
        {
            await AskAsync("mgr", "module", "enable", module);
        }

        var cost = await TreeCost.MeasureAsync(new ProcessTree([sidecar.Id]), warmUp: TimeSpan.FromSeconds(20));
        SmallCluster.RequireRunning(await AskAsync("module", "ls", "-f", "json"), Modules);
        return cost;

        Task<string> AskAsync(params string[] command) => Tool.RunAsync(Tool.Mgrp, ["ceph", "--dir", directory, .. command]);
    }
}
