using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>ceph-mgr and mgrp at the same time in two identical small clusters: idle, and with a Prometheus scrape every 15 s.</summary>
/// <param name="withRook">Also run Ceph's dashboard and rook modules, as a manager under Rook does.</param>
internal sealed class SmallManagers(bool withRook) : IBenchmark
{
    private const double CpuGoal = 0.75;
    private const double ScrapedCpuGoal = 0.9;

    /// <summary>A day's scrapes. During the first hours, the JIT compiler is still optimizing the code of <c>prometheus</c>.</summary>
    private const int WarmUpScrapes = 5760;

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
            await CompareAsync("scraped", cluster => MeasureScrapedAsync(cluster, pace), cpuGoal: null);
            return;
        }

        await CompareAsync("idle", cluster => TreeCost.MeasureAsync(cluster.Manager, pace, IdleWarmUp), CpuGoal);
        await Task.WhenAll(ceph.EnablePrometheusAsync(), mgrp.EnablePrometheusAsync());
        await CompareAsync("scraped", cluster => MeasureScrapedAsync(cluster, pace), ScrapedCpuGoal);
        if (!pace.IsQuick)
        {
            await Task.WhenAll(WarmUpAsync(ceph), WarmUpAsync(mgrp));
            await CompareAsync("scraped after warm-up", cluster => MeasureScrapedAsync(cluster, pace), ScrapedCpuGoal);
        }

        async Task CompareAsync(string load, Func<SmallCluster, Task<TreeCost>> measure, double? cpuGoal)
        {
            var costs = await Task.WhenAll(measure(ceph), measure(mgrp));
            var (cephCost, mgrpCost) = (costs[0], costs[1]);
            var note = $"modules: {await mgrp.VerifyModulesAsync()} under mgrp, {await ceph.VerifyModulesAsync()} under ceph-mgr";
            cephCost.AddTo(report, Name, $"{load}, ceph-mgr");
            mgrpCost.AddTo(report, Name, $"{load}, mgrp");
            report.AddFigure(Name, $"{load}, CPU", mgrpCost.CpuSeconds / cephCost.CpuSeconds, "x ceph-mgr", cpuGoal, note);
            report.AddFigure(Name, $"{load}, PSS", mgrpCost.MemoryMib / cephCost.MemoryMib, "x ceph-mgr", note: note);
            report.AddFigure(Name, $"{load}, dirty memory", mgrpCost.DirtyMib / cephCost.DirtyMib, "x ceph-mgr", note: note);
        }
    }

    private static async Task WarmUpAsync(SmallCluster cluster)
    {
        for (var i = 0; i < WarmUpScrapes; i++)
        {
            if (!await cluster.TryScrapeAsync())
            {
                throw new InvalidOperationException($"scrape {i} of the warm-up has failed");
            }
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
