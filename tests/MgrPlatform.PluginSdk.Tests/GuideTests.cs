using System.ComponentModel.DataAnnotations;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The first module and the test of docs/module-authors/dotnet.md.</summary>
public sealed class GuideTests : IDisposable
{
    private readonly string _manifest = Path.GetTempFileName();

    public GuideTests() => File.WriteAllText(
        _manifest, File.ReadAllText(TestFiles.Find("docs/module-authors/dotnet.md")).Split("```json")[1].Split("```")[0]);

    public void Dispose() => File.Delete(_manifest);

    [Fact]
    public async Task The_example_module_exports_the_size_of_the_largest_pool()
    {
        await using var host = await TestHost.StartAsync<PoolSizes>(setup =>
        {
            setup.Manifest = _manifest;
            setup.Documents["df"] = """{"pools": [{"name": "rbd", "stats": {"stored": 4096}}]}""";
        });

        await host.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(4096, host.Metric("largest_bytes"));
        Assert.Equal("rbd", (string?)(await host.TableAsync("pool sizes"))[0]["pool"]);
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
