using System.ComponentModel.DataAnnotations;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>A module that combines a command, routes, a schedule, a metric and an injected logger.</summary>
public sealed class GuideTests
{
    [Fact]
    public async Task The_example_module_exports_the_size_of_the_largest_pool()
    {
        await using var host = await FakeModuleHost.StartAsync<PoolSizes>(
            static setup => setup.Documents["df"] = """{"pools": [{"name": "rbd", "stats": {"stored": 4096}}]}""");

        await host.RunScheduleAsync("sample");

        Assert.Equal(4096, host.Metric("largest_bytes"));
        Assert.Equal("""[{"pool":"rbd","stored":4096}]""", (await host.CommandAsync("pool sizes")).Output);
        Assert.Equal("""{"stored":4096}""", (await host.RequestAsync("GET", "/pools/rbd")).Text);
        Assert.Equal(404, (await host.RequestAsync("GET", "/pools/other")).Status);
    }

    private sealed class PoolSizes(ILogger<PoolSizes> logger) : MgrModule
    {
        private readonly GaugeMetric _largest = new("largest_bytes", "Size of the largest pool");

        [ModuleCommand("pool sizes", Permission = "r", Description = "List the sizes of the pools")]
        [ModuleRoute("GET", "/pools")]
        public async Task<ResultTable> ListAsync(CancellationToken ct) =>
            ResultTable.Of((await Host.GetAsync<DfDocument>(ct)).Pools)
                .Text("pool", pool => pool.Name)
                .Bytes("stored", pool => pool.Stats.Stored);

        [ModuleRoute("GET", "/pools/{name}")]
        public async Task<IResult> FindAsync([MaxLength(128)] string name, CancellationToken ct)
        {
            var df = await Host.GetAsync<DfDocument>(ct);
            var pool = df.Pools.FirstOrDefault(pool => pool.Name == name);
            return pool is null ? Results.NotFound() : Results.Ok(new { pool.Stats.Stored });
        }

        [Schedule(Every = "5m")]
        public async Task SampleAsync(CancellationToken ct)
        {
            var df = await Host.GetAsync<DfDocument>(ct);
            _largest.Set(df.Pools.Select(pool => pool.Stats.Stored).DefaultIfEmpty().Max());
            logger.LogDebug("Sampled the pools");
        }
    }
}
