using System.Text.Json;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using Microsoft.Extensions.Logging;

namespace PoolGrowth;

/// <summary>Samples the size of each pool. The history is in the module's store, so it survives reloads and failovers.</summary>
public sealed class PoolGrowthModule : MgrModule
{
    // Every manager keeps the whole store in memory, and each pool adds metric series.
    private const int MostPools = 500;
    private const int LongestLabel = 256;
    private const string KeyPrefix = "pool/";

    private readonly GaugeMetric _growth = new("bytes_per_day", "Growth of a pool's stored data", "pool") { Unit = MetricUnit.Bytes };
    private readonly GaugeMetric _fullIn = new("full_in_seconds", "Time until a pool is full", "pool") { Unit = MetricUnit.Seconds };

    [ModuleOption(Description = "Time between samples; 0 stops sampling")]
    public TimeSpan Interval { get; private set; } = TimeSpan.FromHours(1);

    [ModuleOption(Description = "Days of history to keep", Min = 1, Max = 180)]
    public int RetentionDays { get; private set; } = 90;

    [ModuleOption(Description = "Days of history on which the forecast is based", Min = 1, Max = 180)]
    public int ForecastDays { get; private set; } = 7;

    [ModuleOption(Description = "Warn when a pool will be full within this many days; 0 disables the warning", Min = 0, Max = 3650)]
    public int WarnDays { get; private set; } = 14;

    [ModuleCommand("pool growth", Permission = "r", Description = "Show how fast each pool grows, and when it will be full")]
    [ModuleRoute("GET", "/pools", Description = "Get the growth and forecast of each pool")]
    public ResultTable ShowGrowth() => ResultTable.Of(Forecasts())
        .Text("pool", row => row.Pool)
        .Bytes("stored", row => row.Latest.Stored)
        .Bytes("available", row => row.Latest.Available)
        .Bytes("per_day", row => row.BytesPerDay, title: "PER DAY")
        .Duration("full_in", row => row.FullIn, title: "FULL IN")
        .Time("sampled", row => row.Latest.Time);

    [ModuleCommand("pool history", Permission = "r", Description = "Show the recorded sizes of a pool")]
    [ModuleRoute("GET", "/pools/{pool}", Description = "Get the recorded sizes of a pool")]
    public ResultTable ShowHistory([Argument(Description = "The pool's name", Example = "rbd")] string pool)
    {
        var history = Histories().FirstOrDefault(one => one.Name == pool)
            ?? throw new CommandException(ErrorCode.NotFound, $"there is no history of a pool '{pool}'; see 'ceph pool growth'");
        return ResultTable.Of(history.Samples)
            .Time("time", row => row.Time)
            .Bytes("stored", row => row.Stored)
            .Bytes("available", row => row.Available);
    }

    [Schedule(EveryOption = nameof(Interval), Description = "Record the size of each pool")]
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        // Just after a failover the OSDs have not reported yet, and every pool would seem empty.
        var readiness = await Host.GetAsync("pg_ready", cancellationToken);
        if (readiness?.Root.GetProperty("pg_ready").GetBoolean() != true)
        {
            return;
        }

        await RemoveDeletedPoolsAsync(cancellationToken);
        var df = await Host.GetAsync<DfDocument>(cancellationToken);
        if (df.Pools.Count > MostPools)
        {
            Log.LogWarning("only the oldest {Most} of {Count} pools are sampled", MostPools, df.Pools.Count);
        }

        foreach (var pool in df.Pools.OrderBy(pool => pool.Id).Take(MostPools))
        {
            var sample = new Sample(Host.Time.GetUtcNow(), pool.Stats.Stored, Available(pool.Stats));
            var history = new PoolHistory(pool.Name, Read(KeyOf(pool.Id))?.Samples ?? []);
            await Host.Store.SetJsonAsync(KeyOf(pool.Id), history.Add(sample, TimeSpan.FromDays(RetentionDays)), cancellationToken);
        }

        await PublishAsync(cancellationToken);
    }

    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        // Metrics end with each run of the module.
        await PublishAsync(cancellationToken);

        // The schedule first runs one interval after the installation. Until then the table would be empty.
        while (Interval > TimeSpan.Zero && !Histories().Any())
        {
            await SampleAsync(cancellationToken);
            if (!Histories().Any())
            {
                await Task.Delay(TimeSpan.FromSeconds(5), Host.Time, cancellationToken);
            }
        }
    }

    protected override Task ConfigChangedAsync(CancellationToken cancellationToken) => PublishAsync(cancellationToken);

    // By ID, so that a renamed pool keeps its history and a recreated one does not.
    private static string KeyOf(long poolId) => $"{KeyPrefix}{poolId}";

    private static long Available(PoolUsage usage) =>
        usage.QuotaBytes > 0 ? Math.Clamp(usage.QuotaBytes - usage.Stored, 0, usage.MaxAvail) : usage.MaxAvail;

    private PoolHistory? Read(string key)
    {
        try
        {
            return Host.Store.GetJson<PoolHistory>(key) is { Samples.Count: > 0 } history ? history : null;
        }
        catch (JsonException error)
        {
            Log.LogWarning("{Problem}; the next sample replaces it", error.Message);
            return null;
        }
    }

    private IEnumerable<PoolHistory> Histories() => Host.Store.WithPrefix(KeyPrefix).Keys.Select(Read).OfType<PoolHistory>();

    /// <summary>The pool that will be full first comes first.</summary>
    private List<Forecast> Forecasts() =>
    [
        .. Histories()
            .Select(history => Forecast.Of(history, TimeSpan.FromDays(ForecastDays)))
            .OrderBy(forecast => forecast.FullIn ?? TimeSpan.MaxValue)
            .ThenBy(forecast => forecast.Pool, StringComparer.Ordinal),
    ];

    private async Task RemoveDeletedPoolsAsync(CancellationToken cancellationToken)
    {
        var map = await Host.GetAsync<OsdMapDocument>(cancellationToken);
        foreach (var key in Host.Store.WithPrefix(KeyPrefix).Keys.Except(map.Pools.Select(pool => KeyOf(pool.Id))))
        {
            await Host.Store.RemoveAsync(key, cancellationToken);
        }
    }

    private Task PublishAsync(CancellationToken cancellationToken)
    {
        var forecasts = Forecasts();
        _growth.Clear();
        _fullIn.Clear();
        foreach (var forecast in forecasts)
        {
            var label = forecast.Pool[..Math.Min(forecast.Pool.Length, LongestLabel)];
            if (forecast.BytesPerDay is { } growth)
            {
                _growth.Set(growth, label);
            }

            if (forecast.FullIn is { } time)
            {
                _fullIn.Set(time.TotalSeconds, label);
            }
        }

        var urgent = forecasts.FindAll(forecast => forecast.FullIn < TimeSpan.FromDays(WarnDays));
        var check = new ModuleHealthCheck("POOL_FULL_SOON", $"{urgent.Count} pool(s) will be full within {WarnDays} days")
        {
            Count = urgent.Count,
            Detail = [.. urgent.Select(forecast => $"pool '{forecast.Pool}' will be full in {forecast.FullIn?.TotalDays:0.#} days")],
            Explanation = $"At the rate of the last {ForecastDays} days, these pools will reach their quota or fill their OSDs.",
            Remedy = "Add OSDs, raise the pool's quota or delete data. 'ceph pool growth' shows which pools grow fastest.",
        };
        return Host.Health.SetAsync(urgent.Count > 0 ? [check] : [], cancellationToken);
    }
}
