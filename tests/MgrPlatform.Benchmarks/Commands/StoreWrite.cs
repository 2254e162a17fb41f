using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Failover;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Benchmarks.Commands;

/// <summary>A module's write to a small and to a large store, through a manager and three monitors.</summary>
internal sealed class StoreWrite : IBenchmark
{
    private const int SmallStore = 500;
    private const int LargeStore = 50_000;
    private const double MaxRatio = 1.5;

    private const string Manifest = """
        {"name": "writer", "language": "javascript", "capabilities": {"store": ["*"]}, "limits": {"command_deadline_s": 600}}
        """;

    private const string Source = """
        import { defineModule } from 'mgrp';
        let size = 0;
        let serial = 0;

        async function resize({ count }, { store }) {
          await Promise.all(Array.from({ length: 200 }, async () => {
            while (size < count) await store.set(`key${size++}`, 'x');
            while (size > count) await store.delete(`key${--size}`);
          }));
          return String(store.keys().length);
        }

        async function write({ count }, { store }) {
          const times = [];
          while (times.length < count) {
            const start = performance.now();
            await store.set(`key${(++serial * 7919) % size}`, String(serial));
            times.push(performance.now() - start);
          }
          return JSON.stringify(times);
        }

        export default defineModule({ commands: {
          'writer resize name=count,type=CephInt': { desc: 'Add or remove keys', perm: 'rw', handler: resize },
          'writer write name=count,type=CephInt': { desc: 'Time writes to keys all over the store', perm: 'rw', handler: write },
        } });
        """;

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(10);

    public string Name => "store write";

    public async Task RunAsync(Report report, Pace pace)
    {
        await using var fleet = await ManagerFleet.CreateAsync();
        TestModuleHost.WriteFile(fleet.Plugins, "writer", "plugin.json", Manifest);
        TestModuleHost.WriteFile(fleet.Plugins, "writer", "index.mjs", Source);
        await fleet.StartAsync(["x"], ["writer"]);
        await Eventually.SeeAsync(
            () => fleet.Client.Manager.CommandAsync(Command("resize", 0), default, CommandTimeout, CancellationToken.None),
            static result => result.IsSuccess,
            "the module runs",
            CancellationToken.None);

        // The large store comes first, so that the JIT's warm-up cannot improve the ratio.
        var writes = pace.IsQuick ? 300 : 2000;
        var large = await MeasureAsync(fleet, report, LargeStore, writes);
        var small = await MeasureAsync(fleet, report, SmallStore, writes);
        report.AddFigure(Name, "latency, large / small", large.Latency / small.Latency, "x", MaxRatio);
        report.AddFigure(Name, "CPU, large / small", large.Cpu / small.Cpu, "x", MaxRatio);
    }

    private static string Command(string name, int count) =>
        new JsonObject { ["prefix"] = $"writer {name}", ["count"] = count }.ToJsonString();

    private static async Task<JsonElement> CallAsync(ManagerFleet fleet, string name, int count)
    {
        var result = await fleet.Client.Manager.CommandAsync(Command(name, count), default, CommandTimeout, CancellationToken.None);
        return result.IsSuccess ? JsonElement.Parse(result.OutputText) : throw new InvalidOperationException($"{name}: {result.Status}");
    }

    private async Task<(double Latency, double Cpu)> MeasureAsync(ManagerFleet fleet, Report report, int keys, int writes)
    {
        var stored = (await CallAsync(fleet, "resize", keys)).GetInt32();
        await CallAsync(fleet, "write", writes); // Meanwhile, the monitors trim the large commits of the resizing.

        var before = fleet.Processes.CpuSeconds();
        var times = await CallAsync(fleet, "write", writes);
        var cpu = (fleet.Processes.CpuSeconds() - before) * 1000 / writes;

        var latency = new Samples();
        latency.AddRange(times.EnumerateArray().Select(static time => time.GetDouble()));
        report.Add(Name, $"latency, {stored} keys", latency);
        report.AddFigure(Name, $"CPU, {stored} keys", cpu, "ms", note: "module, manager and monitors");
        return (latency.P50, cpu);
    }
}
