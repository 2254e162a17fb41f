using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Endurance;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>A scrape of 1000 OSDs: Ceph's module under ceph-mgr without its cache, then mgrp's, in one cluster.</summary>
internal sealed class ScrapeCost : IBenchmark
{
    private const int Osds = 1000;

    public string Name => "prometheus";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        if (CrowdedCluster.FindObstacle() is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        await using var cluster = new CrowdedCluster(Osds);
        await cluster.StartAsync(Name);
        await cluster.CephAsync("config set mgr mgr/prometheus/cache false --force");
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Uri? address = null;
        (double Time, double Cpu) theirs = default;
        await cluster.WithManagerAsync(isOurs: false, async manager => theirs = await MeasureAsync("ceph-mgr", manager));
        await cluster.WithManagerAsync(isOurs: true, async manager =>
        {
            var modules = JsonNode.Parse(await cluster.CephAsync("module ls -f json"))!;
            var listed = modules.AsArray().Single(module => (string?)module!["name"] == Name)!;
            using var module = Process.GetProcessById((int)listed["pid"]!);
            await WatchMemoryAsync(manager);
            var ours = await MeasureAsync("mgrp", manager, module);
            report.AddFigure(Name, "time, of ceph-mgr's", ours.Time / theirs.Time, "x", goal: 0.1);
            report.AddFigure(Name, "processor, of ceph-mgr's", ours.Cpu / theirs.Cpu, "x", goal: 0.1);
        });

        async Task ScrapeAsync()
        {
            await using var body = await client.GetStreamAsync(address);
            await body.CopyToAsync(Stream.Null, 1 << 20);
        }

        async Task<(double Time, double Cpu)> MeasureAsync(string who, params Process[] processes)
        {
            address = new Uri(await cluster.FindServiceAsync(Name) + "metrics");
            var lines = (await client.GetStringAsync(address)).Split('\n').Count(static line => line is ['c', ..]);
            double Cpu() => processes.Sum(static process => process.TotalProcessorTime.TotalMilliseconds);
            var (times, cpu) = (new Samples(), 0.0);
            while (times.Count < 4 * pace.Rounds)
            {
                await Task.Delay(OsdReports.Period); // So that all figures are new, as they are for a real Prometheus.
                var (before, start) = (Cpu(), Stopwatch.GetTimestamp());
                await ScrapeAsync();
                times.AddMilliseconds(start);
                cpu += Cpu() - before;
            }

            report.Add(Name, $"{who}, time", times, note: $"{lines} samples");
            report.AddFigure(Name, $"{who}, processor", cpu / times.Count, "ms", note: "manager and module, reports included");
            return (times.P50, cpu);
        }

        async Task WatchMemoryAsync(Process manager)
        {
            await cluster.FindServiceAsync(Name);
            for (var part = 1; part <= 5; part++)
            {
                var memory = new Samples();
                while (memory.Count < pace.Reads / 4)
                {
                    await ScrapeAsync();
                    var figures = ProcessMetrics.Of(manager.Id);
                    memory.Add((figures.OwnMemory + figures.ChildMemory) / 1048576.0);
                }

                report.Add(Name, $"mgrp, memory up to scrape {part * memory.Count}", memory, "MiB");
            }
        }
    }
}
