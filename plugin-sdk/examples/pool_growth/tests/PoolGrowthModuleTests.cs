using System.Text.Json;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Testing;
using Host = MgrPlatform.PluginSdk.Testing.TestHost<PoolGrowth.PoolGrowthModule>;

namespace PoolGrowth.Tests;

public sealed class PoolGrowthModuleTests
{
    private const long GiB = 1L << 30;

    [Fact]
    public async Task Steady_growth_is_forecast_in_the_table_the_metrics_and_the_health()
    {
        await using var host = await StartAsync();

        await GrowAsync(host, hours: 40, hour => Df(stored: hour * GiB, available: (280 - hour) * GiB));

        var row = Assert.Single(await host.TableAsync("pool growth"));
        Assert.Equal(40 * GiB, (long)row["stored"]!);
        Assert.Equal(24 * GiB, (double)row["per_day"]!, tolerance: 1);
        Assert.Equal(TimeSpan.FromDays(10).TotalSeconds, host.Metric("full_in_seconds", "rbd")!.Value, tolerance: 1);
        Assert.Equal(["pool 'rbd' will be full in 10 days"], host.Health["POOL_FULL_SOON"].Detail);

        await host.SetOptionAsync("warn_days", "9");
        Assert.Empty(host.Health);
    }

    [Fact]
    public async Task A_spike_does_not_change_the_forecast()
    {
        await using var host = await StartAsync();

        await GrowAsync(host, hours: 24, hour => hour >= 23 ? Df(200 * GiB, 80 * GiB) : Df(0, 280 * GiB));

        Assert.Equal(0, host.Metric("bytes_per_day", "rbd"));
        Assert.Null(host.Metric("full_in_seconds", "rbd"));
        Assert.Empty(host.Health);
    }

    [Fact]
    public async Task A_pool_that_grows_once_a_night_is_seen_to_grow()
    {
        await using var host = await StartAsync();

        await GrowAsync(host, hours: 8 * 24, hour => Df(hour / 24 * 10 * GiB, 280 * GiB));

        Assert.InRange(host.Metric("bytes_per_day", "rbd")!.Value, 8 * GiB, 12 * GiB);
    }

    [Theory]
    [InlineData(0, 0, 2, 116)] // Another pool uses up the OSDs.
    [InlineData(1, 100, 0, 76)] // The quota is reached first.
    public async Task Neighbors_and_quotas_limit_a_pool(long growth, long quota, long lostPerHour, double hoursLeft)
    {
        await using var host = await StartAsync();

        await GrowAsync(host, hours: 24, hour => Df(hour * growth * GiB, (280 - (hour * lostPerHour)) * GiB, quota * GiB));

        Assert.Equal(hoursLeft * 3600, host.Metric("full_in_seconds", "rbd")!.Value, tolerance: 1);
    }

    [Fact]
    public async Task After_a_failover_the_forecast_is_back_before_the_OSDs_report()
    {
        await using var first = await StartAsync();
        await GrowAsync(first, hours: 5, hour => Df(hour * GiB, (280 - hour) * GiB));

        await using var second = await StartAsync(setup =>
        {
            setup.Documents["pg_ready"] = """{"pg_ready": false}""";
            first.Store.ToList().ForEach(setup.Store.Add);
        });
        await second.AdvanceAsync(TimeSpan.FromHours(7));

        Assert.Equal(24 * GiB, second.Metric("bytes_per_day", "rbd")!.Value, tolerance: 1);
        Assert.Contains("POOL_FULL_SOON", second.Health.Keys);
        Assert.Equal(6, (await second.TableAsync("pool history", new() { ["pool"] = "rbd" })).Count);
    }

    [Fact]
    public async Task A_deleted_pool_is_forgotten()
    {
        await using var host = await StartAsync();
        await GrowAsync(host, hours: 3, hour => Df(hour * GiB, (280 - hour) * GiB));
        Assert.Equal(200, (await host.RequestAsync("GET", "/pools/rbd")).Status);

        host.SetDocument("osd_map", """{"pools": []}""");
        await GrowAsync(host, hours: 1, _ => """{"pools": []}""");

        Assert.Empty(host.Store);
        Assert.Empty(host.Health);
        Assert.Null(host.Metric("bytes_per_day", "rbd"));
        Assert.Equal(404, (await host.RequestAsync("GET", "/pools/rbd")).Status);
        Assert.Equal(-ErrorCode.NotFound, (await host.CommandAsync("pool history", new() { ["pool"] = "rbd" })).Code);
    }

    [Fact]
    public async Task A_damaged_history_is_replaced()
    {
        await using var host = await StartAsync(setup => setup.Store["pool/1"] = """{"name": "rbd", "samples": 5}""");

        Assert.Single(await host.TableAsync("pool history", new() { ["pool"] = "rbd" }));
    }

    [Fact]
    public void The_history_stays_bounded()
    {
        var history = new PoolHistory("rbd", []);
        for (var hour = 0; hour < 400 * 24; hour++)
        {
            history = history.Add(new Sample(DateTimeOffset.UnixEpoch.AddHours(hour), hour, 0), retention: TimeSpan.FromDays(180));
        }

        Assert.InRange(history.Samples.Count, 178 + PoolHistory.RecentSamples - 1, 180 + PoolHistory.RecentSamples);
        Assert.InRange((history.Samples[^1].Time - history.Samples[0].Time).TotalDays, 179, 180);
    }

    private static async Task<Host> StartAsync(Action<TestHostSetup>? change = null)
    {
        var host = await TestHost.StartAsync<PoolGrowthModule>(setup =>
        {
            setup.Manifest = "plugin.json";
            setup.Documents["pg_ready"] = """{"pg_ready": true}""";
            setup.Documents["osd_map"] = """{"pools": [{"pool": 1, "pool_name": "rbd"}]}""";
            setup.Documents["df"] = Df(stored: 0, available: 280 * GiB);
            change?.Invoke(setup);
        });
        await host.UntilAsync(started => started.ServeEnded);
        Assert.Null(host.ServeError);
        return host;
    }

    private static async Task GrowAsync(Host host, int hours, Func<int, string> df)
    {
        for (var hour = 1; hour <= hours; hour++)
        {
            host.SetDocument("df", df(hour));
            await host.AdvanceAsync(TimeSpan.FromHours(1));
        }
    }

    private static string Df(long stored, long available, long quota = 0) => JsonSerializer.Serialize(
        new { pools = new[] { new { id = 1, name = "rbd", stats = new { stored, max_avail = available, quota_bytes = quota } } } });
}
