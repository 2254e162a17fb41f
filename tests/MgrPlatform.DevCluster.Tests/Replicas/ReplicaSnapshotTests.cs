using System.IO.Compression;
using System.Net;
using System.Text;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.DevCluster.Tests.Model;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Tests.Replicas;

public sealed class ReplicaSnapshotTests
{
    private static readonly IPAddress Foreign = IPAddress.Parse("198.51.100.77");
    private static readonly EntityAddress Address = new(EntityAddressType.Msgr2, 1, new IPEndPoint(Foreign, 6800));
    private static readonly EntityAddressVector Addresses = new([Address]);

    [Fact]
    public void No_address_and_no_fsid_of_the_source_is_in_the_replica()
    {
        var source = Source();
        byte[][] traces = [Foreign.GetAddressBytes(), Encoding.ASCII.GetBytes($"{Foreign}"), source.OsdMap.Client.Fsid.ToByteArray(true)];

        var replica = ReplicaSnapshot.From(source);

        var (before, after) = (BytesOf(source), BytesOf(replica));
        Assert.All(traces, trace => Assert.True(before.AsSpan().IndexOf(trace) >= 0));
        Assert.All(traces, trace => Assert.Equal(-1, after.AsSpan().IndexOf(trace)));
        Assert.All(replica.OsdMap.Client.ClientAddresses, static osd => Assert.Equal(IPAddress.Loopback, osd.Msgr2!.EndPoint!.Address));
    }

    [Fact]
    public void The_OSDs_get_distinct_ports_that_the_kernel_gives_to_no_other_program()
    {
        const int FirstEphemeralPort = 32768;

        var ports = ReplicaSnapshot.From(Source()).OsdMap.Client.ClientAddresses.Select(static osd => osd.Msgr2!.EndPoint!.Port).ToList();

        Assert.Distinct(ports);
        Assert.InRange(ports.Max(), 1024, FirstEphemeralPort - 1);
    }

    [Fact]
    public void What_is_left_out_is_listed()
    {
        var replica = ReplicaSnapshot.From(Source());

        Assert.Equal(["mon_max_pg_per_osd", "mgr/balancer/mode"], replica.Options.Select(static option => option.Name));
        Assert.Equal(["m"], ReplicaSnapshot.MdsNames(replica.FsMap));
        string[] expected =
        [
            "Object I/O", "not applied: public_network, mgr/telemetry/enabled, rgw_dns_name, mds_beacon_grace", "do not run: ../n",
            "Stretch mode", "the source's has 2 entries", "--plugin-path: dashboard", "no statistics for 1 of the PGs", "no rgw",
        ];
        Assert.All(expected, text => Assert.Contains(replica.Omissions, line => line.Contains(text, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("osd_pool_default_erasure_code_profile", "plugin=jerasure k=4 m=2", true)]
    [InlineData("mgr/devicehealth/self_heal", "false", true)]
    [InlineData("mgr/my_module/threshold", "0.8", true)]
    [InlineData("mgr/my_module/smtp_host", "mail", false)]
    [InlineData("mgr/my_module/target", "https://example/", false)]
    [InlineData("mgr/my_module/sandbox", "off", false)]
    [InlineData("mgr/prometheus/server_port", "9283", false)]
    public void Options_apply_unless_they_concern_the_network_or_the_sandbox(string name, string value, bool isApplied) =>
        Assert.Equal(isApplied, OptionFilter.IsApplied(new SnapshotOption("global", "", name, value)));

    [Theory]
    [InlineData(8)]
    [InlineData(23)]
    [InlineData(130)]
    public void A_generated_cluster_has_every_copy_placed_and_about_100_PGs_on_an_OSD(int osds)
    {
        var cluster = ClusterGenerator.Generate(osds, ClusterGenerator.DefaultPgs(osds), ModelScene.Start);

        Assert.Null(SnapshotCheck.FindProblem(cluster));
        Assert.All(cluster.PgMap.Pgs, pg => Assert.Equal(
            cluster.OsdMap.Client.Pools[pg.Key.Pool].Size, pg.Value.Up.Count(cluster.OsdMap.Exists)));
        Assert.InRange(cluster.PgMap.Osds.Values.Average(static osd => osd.PgCount), 70, 160);
        Assert.InRange(cluster.PgMap.Osds.Values.Max(static osd => osd.Statfs.UsedRawRatio), 0.69, 0.71);
    }

    private static byte[] BytesOf(ClusterSnapshot snapshot)
    {
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, snapshot, []);
        file.Position = 0;
        using var archive = new GZipStream(file, CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        archive.CopyTo(bytes);
        return bytes.ToArray();
    }

    private static ClusterSnapshot Source()
    {
        var generated = ModelScene.Generated;
        var filesystem = generated.FsMap.Filesystems[0];
        var active = filesystem.MdsMap.Daemons.Values.Single() with { Addresses = Addresses };
        return generated with
        {
            OsdMap = WithAddresses(generated.OsdMap),
            PgMap = generated.PgMap with { Pgs = generated.PgMap.Pgs.Skip(1).ToDictionary() },
            FsMap = generated.FsMap with
            {
                Filesystems = [filesystem with { MdsMap = filesystem.MdsMap with { Daemons = Only(active) } }],
                Standbys = Only(active with { Gid = 2, Name = "../n" }),
            },
            MonMap = new MonMap { Fsid = generated.OsdMap.Client.Fsid },
            Metadata = ((string[])["osd.0", "mds.m", "mon.a", "mgr.x"]).ToDictionary(
                static name => name,
                static IReadOnlyDictionary<string, string> (_) => new Dictionary<string, string> { ["addrs"] = $"{Addresses}" }),
            Options =
            [
                new("global", "", "mon_max_pg_per_osd", "400"),
                new("mgr", "", "mgr/balancer/mode", "upmap"),
                new("global", "", "public_network", $"{Foreign}/32"),
                new("mgr", "", "mgr/telemetry/enabled", "true"),
                new("client", "", "rgw_dns_name", $"{Foreign}"),
                new("global", "", "mds_beacon_grace", "1"),
            ],
            Modules = ["dashboard"],
            Omissions = ["The snapshot has no rgw daemons."],
        };

        static Dictionary<ulong, MdsInfo> Only(MdsInfo mds) => new() { [mds.Gid] = mds };
    }

    private static OsdMap WithAddresses(OsdMap map)
    {
        EntityAddressVector[] addresses = [.. Enumerable.Repeat(Addresses, map.Client.MaxOsd)];
        var blocklist = new Dictionary<EntityAddress, UTime> { [Address] = UTime.Zero };
        var daemons = map.Daemons with
        {
            StructVersion = OsdMapDaemonPart.RangeBlocklistVersion,
            ClusterAddresses = addresses,
            HeartbeatBackAddresses = addresses,
            HeartbeatFrontAddresses = addresses,
            Blocklist = blocklist,
            RangeBlocklist = blocklist,
            Stretch = new StretchMode(true, 2, 0, 0, 8),
        };
        return new OsdMap(map.Client with { ClientAddresses = addresses }, daemons, 0);
    }
}
