using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>ceph-mgr and mgrp at the same time in two identical small clusters: idle, and with a Prometheus scrape every 15 s.</summary>
/// <param name="withRook">Also run Ceph's dashboard and rook modules, as a manager under Rook does.</param>
internal sealed class SmallManagers(bool withRook) : IBenchmark
{
    private const double CpuGoal = 0.75;
    private const double MemoryGoal = 1.25;
    private const double ScrapedCpuGoal = 1.0;
    private const double RookMemoryGoal = 1.75;
    private static readonly TimeSpan IdleWarmUp = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ScrapeInterval = TimeSpan.FromSeconds(15);

    public string Name => withRook ? "small cluster rook" : "small cluster managers";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if (SmallCluster.Installation.FindObstacle() is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        await using var kubernetes = withRook ? await EmptyKubernetes.StartAsync() : null;
        await using var ceph = await SmallCluster.CreateAsync(usesMgrp: false, kubernetes);
        await using var mgrp = await SmallCluster.CreateAsync(usesMgrp: true, kubernetes);
        await Task.WhenAll(ceph.StartManagerAsync(), mgrp.StartManagerAsync());
        if (withRook)
        {
            await Task.WhenAll(ceph.EnableRookAsync(), mgrp.EnableRookAsync());
            await CompareAsync("scraped", cluster => MeasureScrapedAsync(cluster, pace), cpuGoal: null, RookMemoryGoal);
            return;
        }

        await CompareAsync("idle", cluster => TreeCost.MeasureAsync(cluster.Manager, pace, IdleWarmUp), CpuGoal, MemoryGoal);
        await Task.WhenAll(ceph.EnablePrometheusAsync(), mgrp.EnablePrometheusAsync());
        await CompareAsync("scraped", cluster => MeasureScrapedAsync(cluster, pace), ScrapedCpuGoal, MemoryGoal);

        async Task CompareAsync(string load, Func<SmallCluster, Task<TreeCost>> measure, double? cpuGoal, double memoryGoal)
        {
            var costs = await Task.WhenAll(measure(ceph), measure(mgrp));
            var (cephCost, mgrpCost) = (costs[0], costs[1]);
            var note = $"modules: {await mgrp.VerifyModulesAsync()} under mgrp, {await ceph.VerifyModulesAsync()} under ceph-mgr";
            cephCost.AddTo(report, Name, $"{load}, ceph-mgr");
            mgrpCost.AddTo(report, Name, $"{load}, mgrp");
            report.AddFigure(Name, $"{load}, CPU", mgrpCost.CpuSeconds / cephCost.CpuSeconds, "x ceph-mgr", cpuGoal, note);
            report.AddFigure(Name, $"{load}, PSS", mgrpCost.MemoryMib / cephCost.MemoryMib, "x ceph-mgr", memoryGoal, note);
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
