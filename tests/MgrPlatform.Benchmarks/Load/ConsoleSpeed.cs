using System.Globalization;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>The console in Chromium: its news in a dev cluster, then every page while 10,000 OSDs report.</summary>
internal sealed class ConsoleSpeed : IBenchmark
{
    public string Name => "console";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if ((CrowdedCluster.FindObstacle() ?? Tool.FindObstacle("node", "chromium")) is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        await BrowseAsync(report);
        await using var cluster = new CrowdedCluster(pace.IsQuick ? 1000 : 10_000);
        await cluster.StartAsync("rest");
        await cluster.WithManagerAsync(isOurs: true, async _ => await BrowseAsync(
            report, await cluster.FindServiceAsync(Name), $"bench:{await cluster.CephAsync("tell mgr auth_key_create bench")}".Trim()));
    }

    private async Task BrowseAsync(Report report, params string[] arguments)
    {
        var said = await Tool.RunAsync(
            "env", [$"MGRP={Tool.Mgrp}", "node", RepositoryFolder.File("plugins/rest/frontend/test/timings.mjs"), .. arguments]);
        foreach (var words in said.Trim().Split('\n').Select(static line => line.Split(' ', 3)))
        {
            double Number(int at) => double.Parse(words[at], CultureInfo.InvariantCulture);
            report.AddFigure(Name, words[2], Number(0), "ms", Number(1));
        }
    }
}
