using System.IO.Compression;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>Creating a pool with more PGs than the OSDs are asked for at a time.</summary>
public sealed class LargePoolTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-pool-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_pool_starts_with_mon_osd_max_initial_pgs_and_keeps_the_rest_as_its_target()
    {
        var osds = Subscribed(new OsdMapOptions());
        var before = osds.Map.Epoch;

        osds.RunAll([new { prefix = "osd pool create", pool = "p", pg_num = 4096 }]);
        var rounds = CreateAll(osds.Cluster, osds.Osds);

        var pool = osds.Map.Client.Pools[1];
        Assert.Equal((1024u, 1024u, 1024u), (pool.PgCount, pool.PgpCount, pool.PgCountPending));
        Assert.Equal((4096u, 4096u), (pool.PgCountTarget, pool.PgpCountTarget));
        Assert.Equal(1024, Assert.Single(rounds).Count);
        Assert.Equal(before + 2, osds.Map.Epoch);
        osds.RunAll([new { prefix = "osd pool set", pool = "p", var = "pg_num_actual", val = "1152" }]);
    }

    [Fact]
    public void At_most_mon_osd_max_creating_pgs_are_created_at_a_time_across_pools_and_a_restart()
    {
        var osds = Subscribed(new OsdMapOptions { MaxInitialPgs = 0, MaxCreatingPgs = 100 });
        osds.RunAll([new { prefix = "osd pool create", pool = "p", pg_num = 256 }]);
        osds.RunAll([new { prefix = "osd pool create", pool = "q", pg_num = 128 }]);
        var queued = osds.Admin.Run(new { prefix = "osd force-create-pg", pgid = "2.7", yes_i_really_mean_it = true });
        Assert.Equal("pg 2.7 already creating", queued.Status);

        osds.Cluster.Kill("a");
        osds.Cluster.Restart("a");
        osds.Rest();
        var clients = Enumerable.Range(0, osds.Osds.Count).Select(osd => Subscribe(osds.Cluster, osd, ManyOsds.AddressOf(osd))).ToList();
        var rounds = CreateAll(osds.Cluster, clients);

        Assert.Equal([100, 100, 100, 84], rounds.Select(static round => round.Count));
        Assert.Equal(384, rounds.SelectMany(static round => round).Distinct().Count());
    }

    [Fact]
    public void Acknowledgements_that_wait_for_their_epoch_survive_the_loss_of_the_leader()
    {
        var osds = Subscribed(new OsdMapOptions());
        osds.RunAll([new { prefix = "osd pool create", pool = "p", pg_num = 64 }]);
        osds.Rest();
        var atPeons = osds.Osds.Where(static osd => osd.Monitor != "a").ToList();
        var acknowledged = Acknowledge(atPeons);
        osds.Cluster.Settle();
        Assert.True(osds.Service.PendingCreations.Pgs.Count < 64);

        osds.Cluster.Kill("a");
        osds.Cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal(64 - acknowledged.Count, osds.Service.PendingCreations.Pgs.Count);
    }

    /// <summary>
    /// The sample was written by <c>mgrp mon run</c> of commit 1f0c972, which ordered all 8,192 PGs of a pool at once. The OSDs with
    /// even IDs had created theirs, and then osd.1 was marked down.
    /// </summary>
    [Fact]
    public void A_pool_that_an_older_release_left_half_created_is_finished_with_the_histories_of_its_PGs()
    {
        var cluster = OpenSample("half-created-pool.db.gz");
        var service = cluster.Leader.Service<OsdMapService>();
        var missing = service.PendingCreations.Pgs.Keys.ToHashSet();
        Assert.InRange(missing.Count, 3500, 4700);
        var before = service.Map;
        var osds = Enumerable.Range(0, 100).Where(before.IsUp).Select(osd => Subscribe(cluster, osd, before.Client.ClientAddresses[osd]))
            .ToList();

        var histories = osds.SelectMany(static osd => osd.All<MOSDPGCreate2>()).SelectMany(static order => order.Histories.Values).ToList();
        var rounds = CreateAll(cluster, osds);

        Assert.True(missing.SetEquals(Assert.Single(rounds)));
        Assert.Contains(histories, static history => history.PastIntervals.Participants.Any(static shard => shard.Osd == 1));
        Assert.Equal(8192u, service.Map.Client.Pools[1].PgCount);
        Assert.Equal(before.Epoch + 1, service.Map.Epoch);
    }

    private static ManyOsds Subscribed(OsdMapOptions options)
    {
        var osds = new ManyOsds(60, options).BootAll();
        foreach (var osd in osds.Osds)
        {
            osd.Subscribe("osd_pg_creates");
        }

        return osds;
    }

    private static TestClient Subscribe(TestQuorum cluster, int osd, EntityAddressVector address)
    {
        var client = cluster.Connect("a", $"osd.{osd}", "allow profile osd", address: address);
        client.Subscribe("osd_pg_creates");
        return client;
    }

    /// <returns>The PGs that were ordered in each round, after which the OSDs acknowledged them.</returns>
    private static List<List<PgId>> CreateAll(TestQuorum cluster, IReadOnlyList<TestClient> osds)
    {
        List<List<PgId>> rounds = [];
        while (cluster.Leader.Service<OsdMapService>().Map.Client.Pools.Values.Any(static pool => pool.Flags.HasFlag(PoolFlags.Creating)))
        {
            cluster.Pass(TimeSpan.FromSeconds(0.1));
            rounds.Add(Acknowledge(osds));
            Assert.NotEmpty(rounds[^1]);
            cluster.Pass(TimeSpan.FromSeconds(1.5));
        }

        return rounds;
    }

    private static List<PgId> Acknowledge(IEnumerable<TestClient> osds)
    {
        List<PgId> created = [];
        foreach (var osd in osds)
        {
            foreach (var order in osd.All<MOSDPGCreate2>())
            {
                foreach (var shard in order.Pgs.Keys)
                {
                    osd.Send(new MOSDPGCreated(order.Epoch, shard.Pg), transaction: 0);
                    created.Add(shard.Pg);
                }
            }

            osd.Received.Clear();
        }

        return created;
    }

    private TestQuorum OpenSample(string name)
    {
        var path = new MonitorDirectory(_folder.FullName).Store;
        var source = Path.Combine(AppContext.BaseDirectory, "stores", name);
        using (var packed = new GZipStream(File.OpenRead(source), CompressionMode.Decompress))
        using (var file = File.Create(path))
        {
            packed.CopyTo(file);
        }

        var cluster = new TestQuorum(1);
        using var sample = SqliteMonitorStore.Open(path);
        var map = StoredMonMap.Read(sample);
        var copy = new MonitorTransaction().EraseRange("mkfs", "", "");
        foreach (var prefix in sample.Prefixes())
        {
            foreach (var (key, value) in sample.Read(prefix))
            {
                copy.Put(prefix, key, value);
            }
        }

        cluster.Add("a", map, map.Monitors["a"].Addresses).Store.Apply(copy);
        return cluster.Start();
    }
}
