using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>ceph-mgr and mgrp at the same time in two identical small clusters: idle, and with a Prometheus scrape every 15 s.</summary>
internal sealed class SmallManagers : IBenchmark
{
    private const double CpuGoal = 0.75;
    private const double MemoryGoal = 1.25;
    private static readonly TimeSpan ScrapeInterval = TimeSpan.FromSeconds(15);

    public string Name => "small cluster managers";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if (SmallCluster.Installation.FindObstacle() is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        await using var ceph = await SmallCluster.CreateAsync(usesMgrp: false);
        await using var mgrp = await SmallCluster.CreateAsync(usesMgrp: true);
        await Task.WhenAll(ceph.StartManagerAsync(), mgrp.StartManagerAsync());
        await CompareAsync("idle", cluster => TreeCost.MeasureAsync(cluster.Manager, pace, warmUp: TimeSpan.FromMinutes(1)));
        await Task.WhenAll(ceph.EnablePrometheusAsync(), mgrp.EnablePrometheusAsync());
        await CompareAsync("scraped", cluster => MeasureScrapedAsync(cluster, pace));

        async Task CompareAsync(string load, Func<SmallCluster, Task<TreeCost>> measure)
        {
            var costs = await Task.WhenAll(measure(ceph), measure(mgrp));
            var (cephCost, mgrpCost) = (costs[0], costs[1]);
            var note = $"modules: {await mgrp.VerifyModulesAsync()} under mgrp, {await ceph.VerifyModulesAsync()} under ceph-mgr";
            cephCost.AddTo(report, Name, $"{load}, ceph-mgr");
            mgrpCost.AddTo(report, Name, $"{load}, mgrp");
            report.AddFigure(Name, $"{load}, CPU", mgrpCost.CpuSeconds / cephCost.CpuSeconds, "x ceph-mgr", CpuGoal, note);
            report.AddFigure(Name, $"{load}, PSS", mgrpCost.MemoryMib / cephCost.MemoryMib, "x ceph-mgr", MemoryGoal, note);
        }
    }

    private static async Task<TreeCost> MeasureScrapedAsync(SmallCluster cluster, Pace pace)
    {
        // With half an interval, no scrape falls on the boundary between two minutes.
        var cost = TreeCost.MeasureAsync(cluster.Manager, pace, warmUp: 1.5 * ScrapeInterval);
        using var timer = new PeriodicTimer(ScrapeInterval);
        while (await Task.WhenAny(cost, timer.WaitForNextTickAsync().AsTask()) != cost)
        {
            if (!await cluster.TryScrapeAsync())
            {
                throw new InvalidOperationException("a scrape of /metrics failed, or lacked the OSDs");
            }
        }

        return await cost;
    }
}
