using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The work of a large cluster's monitors. The cost is that of all three together.</summary>
internal sealed class MonitorSteps(ScaleCluster cluster, StepMeter meter)
{
    public const string Upmaps = "upmaps for a tenth of the PGs";
    private const string FullMaps = "200 requests for the full map";
    private const int FullMapRequests = 200;
    private const int HandshakesAtOnce = 40;
    private const int BootsAtOnce = 200;
    private const int UnmeasuredBootsAtOnce = 1000;
    private const int ReportersPerFailure = 100;
    private const ulong CreatingFlag = 1 << 15;

    private readonly ProcessTree _monitors = new(cluster.Daemons.MonitorProcessIds);

    public static bool IsCreated(OsdMap map, string name) =>
        map.Client.PoolNames.Any(pool => pool.Value == name && ((ulong)map.Client.Pools[pool.Key].Flags & CreatingFlag) == 0);

    /// <summary>Afterwards all OSDs are up and all pools have their full size.</summary>
    public async Task BootAndCreatePoolsAsync()
    {
        await StepMeter.SettleAsync(_monitors);
        await meter.MeasureAsync("all OSDs authenticate", _monitors, ConnectAsync);
        await meter.MeasureAsync("all OSDs confirm their CRUSH location", _monitors, ConfirmLocationsAsync);
        await meter.MeasureAsync("all OSDs boot", _monitors, () => BootAsync(cluster.Osds));
        await meter.MeasureAsync("create a pool", _monitors, () => CreatePoolAsync(0));
        if (cluster.Size.Pools > 1)
        {
            await meter.MeasureAsync("create the other pools", _monitors, CreateOtherPoolsAsync);
        }

        await meter.MeasureAsync("split all pools", _monitors, SplitPoolsAsync);
    }

    /// <summary>Reaches the same state as <see cref="BootAndCreatePoolsAsync"/> sooner, and measures nothing.</summary>
    public async Task PrepareAsync()
    {
        await ConnectAsync();
        await BootAsync(cluster.Osds, UnmeasuredBootsAtOnce);
        await Task.WhenAll(Enumerable.Range(0, cluster.Size.Pools).Select(CreatePoolAsync));
        await SplitPoolsAsync();
    }

    public async Task FetchFullMapsAsync()
    {
        await cluster.CommitEpochAsync();
        await StepMeter.SettleAsync(_monitors);
        var osds = cluster.Osds.Take(FullMapRequests);
        await meter.MeasureAsync(FullMaps, _monitors, () => Task.WhenAll(osds.Select(static osd => osd.FetchFullMapAsync())), false);
    }

    public Task FailHostAsync() => FailAndReturnAsync("host", ClusterSize.OsdsPerHost);

    public Task FailRackAsync() => FailAndReturnAsync("rack", ClusterSize.OsdsPerRack);

    /// <summary>Moves one copy of each such PG to the neighboring OSD of the same host, as the balancer might.</summary>
    public Task SetUpmapsAsync()
    {
        var pgs = new OsdReports(cluster.Map).Pgs.Where(static (_, index) => index % 10 == 0).ToList();
        return meter.MeasureAsync(Upmaps, _monitors, () => ScaleCluster.ForEachAsync(pgs, ScaleCluster.PendingCommands, pg =>
        {
            var from = pg.Placement.Up[^1];
            int[] pair = [from, from ^ 1];
            return cluster.MonitorAsync(new { prefix = "osd pg-upmap-items", pgid = pg.Id.ToString(), id = pair });
        }));
    }

    private static string PoolName(int index) => $"pool{index}";

    private Task ConnectAsync()
    {
        var monitors = cluster.MonitorAddresses;
        return ScaleCluster.ForEachAsync(
            cluster.Osds, HandshakesAtOnce, osd => osd.ConnectToMonitorAsync(monitors[osd.Id % monitors.Count]));
    }

    private Task ConfirmLocationsAsync() => ScaleCluster.ForEachAsync(cluster.Osds, BootsAtOnce, static osd => osd.ConfirmLocationAsync());

    private async Task BootAsync(IReadOnlyList<SimulatedOsd> osds, int atOnce = BootsAtOnce)
    {
        await ScaleCluster.ForEachAsync(osds, atOnce, osd => osd.BootAsync(() => cluster.Map.Epoch));
        await cluster.UntilMapAsync(map => osds.All(osd => map.IsUp(osd.Id)));
    }

    private async Task CreatePoolAsync(int index)
    {
        var pool = PoolName(index);
        var count = cluster.Size.PgsPerPool;
        await cluster.MonitorAsync(
            new { prefix = "osd pool create", pool, pg_num = count, pgp_num = count, pool_type = "replicated", autoscale_mode = "warn" });
        await cluster.UntilMapAsync(map => IsCreated(map, pool));
    }

    private Task CreateOtherPoolsAsync() => Task.WhenAll(Enumerable.Range(1, cluster.Size.Pools - 1).Select(CreatePoolAsync));

    /// <summary>Monitors start a pool with 1,024 PGs. This does at once what a manager would do in hundreds of steps.</summary>
    private async Task SplitPoolsAsync()
    {
        foreach (var pool in Enumerable.Range(0, cluster.Size.Pools).Select(PoolName))
        {
            foreach (var name in (string[])["pg_num_actual", "pgp_num_actual"])
            {
                await cluster.MonitorAsync(new { prefix = "osd pool set", pool, var = name, val = $"{cluster.Size.PgsPerPool}" });
            }
        }

        await cluster.UntilMapAsync(map => map.Client.Pools.Values.Sum(static pool => pool.PgpCount) >= cluster.Size.Pgs);
    }

    private async Task FailAndReturnAsync(string domain, int count)
    {
        var failed = cluster.Osds.TakeLast(count).ToList();
        await meter.MeasureAsync($"a {domain} fails", _monitors, () => FailAsync(failed));
        await meter.MeasureAsync($"the {domain} returns", _monitors, () => BootAsync(failed));
    }

    /// <summary>All reports arrive in the same second.</summary>
    private Task FailAsync(List<SimulatedOsd> failed)
    {
        var random = new Random(1);
        var survivors = cluster.Osds.SkipLast(failed.Count).Where(static osd => osd.HasMonitor).ToArray();
        var epoch = cluster.Map.Epoch;
        foreach (var osd in failed)
        {
            random.Shuffle(survivors);
            foreach (var reporter in survivors.Take(ReportersPerFailure))
            {
                reporter.ReportFailure(osd, epoch);
            }
        }

        return cluster.UntilMapAsync(map => !failed.Any(osd => map.IsUp(osd.Id)));
    }
}
