using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Tests;

/// <summary>A seeded cluster that tests can change. Weighted random choices stand in for CRUSH.</summary>
internal sealed class FakeCluster(int seed)
{
    private readonly Random _random = new(seed);
    private int _hosts;
    private int _pools;

    public List<FakeOsd> Osds { get; } = [];

    public List<FakePg> Pgs { get; } = [];

    /// <summary>Twelve hosts in four racks, with disks of several sizes and two classes.</summary>
    public static FakeCluster Mixed(int seed)
    {
        var cluster = new FakeCluster(seed);
        for (var host = 0; host < 12; host++)
        {
            cluster.AddHost(host % 4, "hdd", cluster._random.GetItems<double>([4, 8, 12], 3));
            cluster.Osds.Add(new FakeOsd(cluster.Osds.Count, host, host % 4, "ssd", 2_000_000_000_000));
        }

        cluster.AddPool("volumes", 384, new FakeRule("hdd"));
        cluster.AddPool("objects", 128, new FakeRule("hdd", 6, 4), shardWeight: 2);
        cluster.AddPool("backups", 96, new FakeRule("hdd") { PerRack = 1 }, shardWeight: 0.7);
        cluster.AddPool("fast", 192, new FakeRule("ssd"), shardWeight: 0.4);
        return cluster.Fill(0.8);
    }

    /// <summary>Equal hosts with three HDDs each, and no pools.</summary>
    public static FakeCluster Uniform(int hosts, int racks = 1, int seed = 1)
    {
        var cluster = new FakeCluster(seed);
        for (var host = 0; host < hosts; host++)
        {
            cluster.AddHost(host % racks, "hdd", 4, 4, 4);
        }

        return cluster;
    }

    /// <returns>The IDs of its OSDs. They get no existing PGs.</returns>
    public int[] AddHost(int rack, string? deviceClass, params double[] terabytes)
    {
        var (host, first) = (_hosts++, Osds.Count);
        Osds.AddRange(terabytes.Select((size, index) => new FakeOsd(first + index, host, rack, deviceClass, (long)(size * 1e12))));
        return [.. Enumerable.Range(first, terabytes.Length)];
    }

    /// <param name="shardWeight">The size of its shards relative to those of other pools.</param>
    /// <param name="spread">By how much its PGs differ from their average size.</param>
    public FakeCluster AddPool(string name, int pgs, FakeRule rule, double shardWeight = 1, double spread = 0.15)
    {
        _pools++;
        for (var number = 0; number < pgs; number++)
        {
            Pgs.Add(new FakePg($"{_pools}.{number:x}", name, rule, Choose(rule)) { Bytes = Vary(1e9 * shardWeight, spread) });
        }

        return this;
    }

    /// <summary>Scales all PGs so that the fullest OSD has this utilization.</summary>
    public FakeCluster Fill(double fullest)
    {
        var factor = fullest / Fullest();
        Pgs.ForEach(pg => pg.Bytes = (long)(pg.Bytes * factor));
        return this;
    }

    public void Drift(double spread) => Pgs.ForEach(pg => pg.Bytes = Vary(pg.Bytes, spread));

    public FakePg Pg(string id) => Pgs.Find(pg => pg.Id == id)!;

    public long Used(int osd) => Osds[osd].Overhead + Pgs.Sum(pg => pg.Acting.Contains(osd) ? pg.Bytes : 0);

    public double Utilization(int osd) => (double)Used(osd) / Osds[osd].Size;

    public double Fullest(string? deviceClass = null) =>
        Osds.Where(osd => deviceClass is null || osd.DeviceClass == deviceClass).Max(osd => Utilization(osd.Id));

    public void Apply(PgMove move) => Pg(move.Pg.Id).Mapped = [.. move.Mapped];

    public void FinishBackfill() => Pgs.ForEach(static pg => pg.Acting = [.. pg.Mapped]);

    /// <summary>Checks every upmapped PG against its rule, without the SDK.</summary>
    public void AssertLegal()
    {
        foreach (var pg in Pgs.Where(static pg => !pg.Mapped.SequenceEqual(pg.Crush)))
        {
            var shards = pg.Mapped.Index().Where(static shard => shard.Item != PlacementModel.NoOsd).ToList();
            Assert.True(shards.TrueForAll(shard => pg.Rule.Reaches(shard.Index, Osds[shard.Item])), $"PG {pg.Id} left its class");
            Assert.True(pg.Rule.AllowsTogether(shards.ConvertAll(shard => Osds[shard.Item])), $"PG {pg.Id} breaks its failure domains");
        }
    }

    public PlacementModel ToModel() => new FakeModelWriter(this).Write();

    private long Vary(double bytes, double spread) => (long)(bytes * (1 + (spread * ((2 * _random.NextDouble()) - 1))));

    private int[] Choose(FakeRule rule)
    {
        var heaviest = Osds.Max(Weight);
        List<FakeOsd> chosen = [];
        for (var tries = 0; chosen.Count < rule.Size; tries++)
        {
            Assert.True(tries < 100_000, "the rule needs more OSDs");
            var osd = Osds[_random.Next(Osds.Count)];
            if (_random.NextDouble() * heaviest < Weight(osd) && rule.Reaches(chosen.Count, osd) && rule.AllowsTogether([.. chosen, osd]))
            {
                chosen.Add(osd);
            }
        }

        return [.. chosen.Select(static osd => osd.Id)];

        static double Weight(FakeOsd osd) => osd.IsIn ? osd.CrushWeight * osd.Reweight * osd.Bias : 0;
    }
}
