using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Testing;

namespace PoolGrowth.Tests;

[Trait("tier", "slow")]
public sealed class PoolGrowthModuleTests(ClusterFixture fixture) : IClassFixture<ClusterFixture>, IAsyncLifetime
{
    private const long GiB = 1L << 30;
    private const string Key = "mgr/pool_growth/pool/1";

    private Cluster Cluster => fixture.Cluster;

    /// <summary>Each test starts with one empty pool, and one sample of it.</summary>
    public async ValueTask InitializeAsync()
    {
        await Cluster.SetDocumentAsync("pg_ready", JsonNode.Parse("""{"pg_ready": true}"""));
        await Cluster.SetDocumentAsync("osd_map", JsonNode.Parse("""{"pools": [{"pool": 1, "pool_name": "rbd"}]}"""));
        await Cluster.SetDocumentAsync("df", Df(stored: 0, available: 280 * GiB));
        await Cluster.CephAsync($"config-key rm {Key}");
        await SampleAsync();
    }

    public async ValueTask DisposeAsync() => await Cluster.CephAsync("config rm mgr mgr/pool_growth/warn_days");

    [Fact]
    public async Task Steady_growth_is_forecast_in_the_table_the_metrics_and_the_health()
    {
        await GrowAsync(hours: 40, hour => Df(stored: hour * GiB, available: (280 - hour) * GiB));

        var row = Assert.Single((await Cluster.JsonAsync("pool growth")).AsArray())!;
        Assert.Equal(40 * GiB, (long)row["stored"]!);
        Assert.Equal(24 * GiB, (double)row["per_day"]!, tolerance: 1);
        Assert.Equal(TimeSpan.FromDays(10).TotalSeconds, (await MetricAsync("full_in_seconds"))!.Value, tolerance: 1);
        var detail = Assert.Single((await WarningAsync())!["detail"]!.AsArray())!;
        Assert.Equal("pool 'rbd' will be full in 10 days", (string?)detail["message"]);

        await Cluster.CephAsync("config set mgr mgr/pool_growth/warn_days 9");
        Assert.Null(await WarningAsync());
    }

    [Fact]
    public async Task A_spike_does_not_change_the_forecast()
    {
        await GrowAsync(hours: 64, hour => hour == 64 ? Df(200 * GiB, 80 * GiB) : Df(0, 280 * GiB));

        Assert.Equal(0, await MetricAsync("bytes_per_day"));
        Assert.Null(await MetricAsync("full_in_seconds"));
        Assert.Null(await WarningAsync());
    }

    [Fact]
    public async Task A_pool_that_grows_once_a_night_is_seen_to_grow()
    {
        await GrowAsync(hours: 8 * 24, hour => Df(hour / 24 * 10 * GiB, 280 * GiB));

        Assert.InRange((await MetricAsync("bytes_per_day"))!.Value, 8 * GiB, 12 * GiB);
    }

    [Theory]
    [InlineData(0, 0, 2, 116)] // Another pool uses up the OSDs.
    [InlineData(1, 100, 0, 76)] // The quota is reached first.
    public async Task Neighbors_and_quotas_limit_a_pool(long growth, long quota, long lostPerHour, double hoursLeft)
    {
        JsonNode DfAt(int hour) => Df(hour * growth * GiB, (280 - (hour * lostPerHour)) * GiB, quota * GiB);
        await Cluster.SetDocumentAsync("df", DfAt(0));
        await SampleAsync();

        await GrowAsync(hours: 24, DfAt);

        Assert.Equal(hoursLeft * 3600, (await MetricAsync("full_in_seconds"))!.Value, tolerance: 1);
    }

    [Fact]
    public async Task After_a_failover_the_forecast_is_back_before_the_OSDs_report()
    {
        await GrowAsync(hours: 16, hour => Df(hour * GiB, (280 - hour) * GiB));
        await Cluster.SetDocumentAsync("pg_ready", JsonNode.Parse("""{"pg_ready": false}"""));

        await Cluster.FailoverAsync();
        await Cluster.AdvanceAsync("16h");

        await ClusterFixture.UntilAsync(async () => await WarningAsync() is not null);
        Assert.Equal(24 * GiB, (await MetricAsync("bytes_per_day"))!.Value, tolerance: 1);
        Assert.Equal(3, (await Cluster.JsonAsync("pool history rbd")).AsArray().Count);
    }

    [Fact]
    public async Task A_deleted_pool_is_forgotten()
    {
        await GrowAsync(hours: 16, hour => Df(hour * GiB, (280 - hour) * GiB));
        Assert.Equal(200, (await Cluster.RequestAsync("GET", "/pools/rbd")).Status);

        var noPools = JsonNode.Parse("""{"pools": []}""")!;
        await Cluster.SetDocumentAsync("osd_map", noPools);
        await GrowAsync(hours: 8, _ => noPools);

        Assert.Empty((await Cluster.JsonAsync("config-key dump mgr/pool_growth/")).AsObject());
        Assert.Null(await WarningAsync());
        Assert.Null(await MetricAsync("bytes_per_day"));
        Assert.Equal(404, (await Cluster.RequestAsync("GET", "/pools/rbd")).Status);
        Assert.Equal(ErrorCode.NotFound, (await Assert.ThrowsAsync<ClusterException>(() => Cluster.CephAsync("pool history rbd"))).Errno);
    }

    [Fact]
    public async Task A_damaged_history_is_replaced()
    {
        await Cluster.CephAsync($"config-key set {Key}", input: """{"name": "rbd", "samples": 5}""");

        await SampleAsync();

        Assert.Single((await Cluster.JsonAsync("pool history rbd")).AsArray());
    }

    private static JsonObject Df(long stored, long available, long quota = 0)
    {
        var stats = new JsonObject { ["stored"] = stored, ["max_avail"] = available, ["quota_bytes"] = quota };
        return new JsonObject { ["pools"] = new JsonArray(new JsonObject { ["id"] = 1, ["name"] = "rbd", ["stats"] = stats }) };
    }

    private async Task GrowAsync(int hours, Func<int, JsonNode> df)
    {
        for (var hour = ClusterFixture.HoursPerSample; hour <= hours; hour += ClusterFixture.HoursPerSample)
        {
            await Cluster.SetDocumentAsync("df", df(hour));
            await Cluster.AdvanceAsync($"{ClusterFixture.HoursPerSample}h");
        }
    }

    private Task<string> SampleAsync() => Cluster.CephAsync("module schedule run pool_growth sample");

    private Task<double?> MetricAsync(string name) => Cluster.MetricAsync(name, ("pool", "rbd"));

    private async Task<JsonNode?> WarningAsync() => (await Cluster.JsonAsync("health detail"))["checks"]!["POOL_FULL_SOON"];
}
