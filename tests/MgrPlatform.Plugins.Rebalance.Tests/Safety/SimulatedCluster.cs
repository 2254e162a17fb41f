using MgrPlatform.DevCluster.Model;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Scaling;
using MgrPlatform.Manager.State;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>
/// A monitor, a replica's OSDs and a manager's statistics in virtual time. The OSDs follow a new map at once, but report only with the
/// next tick, so that the manager's statistics lag as they do in Ceph.
/// </summary>
internal sealed class SimulatedCluster
{
    public static readonly TimeSpan TickTime = TimeSpan.FromMinutes(1);

    private readonly PgMap _statistics;

    public SimulatedCluster(Random random)
    {
        Layout = new RandomLayout(Monitor, random);
        Layout.Create();
        Model = new ClusterModel(new ModelState(Monitor.Map, new PgMapImage()), DevicesOf, Stamp);
        _statistics = new PgMap(new PgMapOptions(), Stamp);
        Publish();
        foreach (var pg in Model.Pgs)
        {
            Monitor.SendAsOsd(new MOSDPGCreated(Monitor.Map.Epoch, pg.Id));
        }

        Tick();
    }

    public SimulatedMonitor Monitor { get; } = new();

    public RandomLayout Layout { get; }

    public ClusterModel Model { get; }

    public OsdMapHistory Maps { get; } = new();

    public PgMapSnapshot Statistics => _statistics.Current;

    public DateTimeOffset Now { get; private set; } = new(2027, 2, 1, 0, 0, 0, TimeSpan.Zero);

    public IEnumerable<int> Osds => Enumerable.Range(0, Layout.Disks.Count);

    private UTime Stamp => UTime.From(Now);

    public OsdStat StatOf(int osd) => Model.Report(osd, withPgs: false).OsdStat;

    public string PoolOf(ModelPg pg) => Model.Map.Client.PoolNames[pg.Pool.Id];

    public void SetPgLimit(int limit)
    {
        Run("config set", new { who = "osd", name = "mon_max_pg_per_osd", value = $"{limit}" });
        Run("config set", new { who = "osd", name = "osd_max_pg_per_osd_hard_ratio", value = "1" });
        Model.SetPgLimit(limit, Stamp);
    }

    /// <summary>Writes to all pools until the fullest OSD has this utilization.</summary>
    public void Fill(double fullest)
    {
        var pools = Model.Pgs.GroupBy(static pg => pg.Pool).ToList();
        var portion = Layout.Disks.Min(static disk => disk.Main) / 1000;
        WriteAll(1);
        WriteAll(Osds.Select(StatOf).Where(static stat => stat.Statfs.Allocated > 0)
            .Min(stat => ((fullest * stat.Statfs.Total) - stat.Statfs.UsedRaw) / stat.Statfs.Allocated));
        Tick();

        void WriteAll(double factor) => pools.ForEach(pool => Model.Fill(pool.Key.Id, (long)(factor * portion * pool.Count()), Stamp));
    }

    /// <summary>Runs an operator's command.</summary>
    public void Run(string prefix, object arguments)
    {
        Monitor.Run(prefix, arguments);
        Publish();
    }

    /// <summary>Commits the pending changes, and gives the new map to the OSDs and the manager.</summary>
    public void Publish()
    {
        Monitor.Commit();
        var map = Monitor.Map;
        if (map.Epoch != Maps.Newest?.Epoch)
        {
            Model.Follow(map, Stamp);
            Maps.Add(map);
            _statistics.Follow(map, Stamp);
        }
    }

    public void Tick()
    {
        Now += TickTime;
        Model.Advance(TickTime, Stamp);
        Report();
        foreach (var command in PgNumberPlan.Commands(Statistics, new PgNumberOptions()))
        {
            Monitor.Try(command);
        }

        Report();
    }

    /// <summary>Lets the OSDs send their requests to the monitor, and their statistics to the manager.</summary>
    public void Report()
    {
        Publish();
        foreach (var (primary, request) in Model.FindMapRequests().Where(request => Monitor.Map.IsUp(request.Primary)))
        {
            Monitor.SendAsOsd(request, primary);
        }

        Publish();
        foreach (var osd in Model.TakeChangedOsds().Where(Model.Map.IsUp))
        {
            _statistics.Ingest(osd, MessageCodec.EncodeFront(Model.Report(osd, withPgs: true)), MPGStats.KindOf.Version);
        }

        _statistics.Advance(Stamp);
    }

    private OsdDevices DevicesOf(int osd) => new((ulong)Layout.Disks[osd].Main, (ulong)Layout.Disks[osd].Db);
}
