using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>ceph-mgr and mgrp at the same time in two identical small clusters: idle, and with Ceph's prometheus being scraped.</summary>
/// <param name="withRook">Also run Ceph's dashboard and rook modules, as a manager under Rook does.</param>
internal sealed class SmallManagers(bool withRook) : IBenchmark
{
    private const string Idle = "idle";
    private const string Scraped = "scraped";
    private const string Ratio = "x ceph-mgr";
    private const double CpuGoal = 0.75;
    private const double ScrapedCpuGoal = 0.9;
    private const double ScrapedDirtyGoal = 2.35;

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
        List<(Run Ceph, Run Mgrp)> runs = [];
        while (runs.Count < TreeCost.RunsAt(pace))
        {
            await using var ceph = await SmallCluster.CreateAsync(usesMgrp: false, kubernetes);
            await using var mgrp = await SmallCluster.CreateAsync(usesMgrp: true, kubernetes);
            var results = await Task.WhenAll(MeasureAsync(ceph), MeasureAsync(mgrp));
            runs.Add((results[0], results[1]));
        }

        if (withRook)
        {
            Compare(report, runs, Scraped, cpuGoal: null, dirtyGoal: null);
        }
        else
        {
            Compare(report, runs, Idle, CpuGoal, dirtyGoal: null);
            Compare(report, runs, Scraped, ScrapedCpuGoal, ScrapedDirtyGoal);
        }

        report.AddRuns(Name, "ceph-mgr, peak PSS", runs.Select(static run => run.Ceph.PeakMib), "MiB");
        report.AddRuns(Name, "mgrp, peak PSS", runs.Select(static run => run.Mgrp.PeakMib), "MiB");
        report.AddRuns(Name, "peak PSS", runs.Select(static run => run.Mgrp.PeakMib / run.Ceph.PeakMib), Ratio);
    }

    private static async Task<TreeCost> MeasureScrapedAsync(SmallCluster cluster)
    {
        // With half an interval, no scrape falls on the start or the end of the minute.
        var cost = TreeCost.MeasureAsync(cluster.Manager, warmUp: 2.5 * ScrapeInterval);
        using var timer = new PeriodicTimer(ScrapeInterval);
        while (await Task.WhenAny(cost, timer.WaitForNextTickAsync().AsTask()) != cost)
        {
            await cluster.ScrapeAsync();
        }

        return await cost;
    }

    private void Compare(Report report, List<(Run Ceph, Run Mgrp)> runs, string load, double? cpuGoal, double? dirtyGoal)
    {
        var note = $"modules: {runs[^1].Mgrp.Modules} under mgrp, {runs[^1].Ceph.Modules} under ceph-mgr";
        TreeCost.Report(report, Name, $"{load}, ceph-mgr", runs.ConvertAll(run => run.Ceph.Costs[load]));
        TreeCost.Report(report, Name, $"{load}, mgrp", runs.ConvertAll(run => run.Mgrp.Costs[load]));
        AddRatio("CPU", static cost => cost.CpuSeconds, cpuGoal);
        AddRatio("PSS", static cost => cost.MemoryMib, goal: null);
        AddRatio("dirty memory", static cost => cost.DirtyMib, dirtyGoal);

        void AddRatio(string name, Func<TreeCost, double> of, double? goal) => report.AddRuns(
            Name, $"{load}, {name}", runs.Select(run => of(run.Mgrp.Costs[load]) / of(run.Ceph.Costs[load])), Ratio, goal, note);
    }

    private async Task<Run> MeasureAsync(SmallCluster cluster)
    {
        await cluster.StartManagerAsync();
        var costs = MeasureLoadsAsync(cluster);
        var peak = await PeakMemory.MeasureAsync(cluster.Manager, costs);
        return new Run(await costs, peak, await cluster.VerifyModulesAsync());
    }

    private async Task<Dictionary<string, TreeCost>> MeasureLoadsAsync(SmallCluster cluster)
    {
        await cluster.Ceph.UntilSettledAsync(CancellationToken.None); // devicehealth has created its pool, and all PGs are clean.
        Dictionary<string, TreeCost> costs = [];
        if (!withRook)
        {
            costs[Idle] = await TreeCost.MeasureAsync(cluster.Manager, IdleWarmUp);
        }

        await (withRook ? cluster.EnableRookAsync() : cluster.EnablePrometheusAsync());
        costs[Scraped] = await MeasureScrapedAsync(cluster);
        return costs;
    }

    /// <param name="Costs">By the name of the load.</param>
    /// <param name="PeakMib">The highest PSS since the manager's start.</param>
    private sealed record Run(Dictionary<string, TreeCost> Costs, double PeakMib, int Modules);
}
