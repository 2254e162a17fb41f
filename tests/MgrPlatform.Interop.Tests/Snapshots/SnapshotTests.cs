using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Interop.Tests.Snapshots;

/// <summary><c>mgrp snapshot</c> on real clusters. With <c>MGRP_KEEP_SNAPSHOTS=DIR</c>, the snapshots are copied there.</summary>
[Trait("matrix", "full")]
public sealed class SnapshotTests
{
    private const string Secret = "hunter2secret";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Reef)]
    [InlineData(CephRelease.Tentacle)]
    public async Task A_snapshot_describes_the_cluster_without_its_secrets_and_an_anonymized_one_without_its_names(CephRelease release)
    {
        await using var source = await SourceCluster.StartAsync(release, Token);
        await PlantAsync(source);
        var before = await ReadStateAsync(source.Cluster);

        var plain = Keep(await source.SnapshotAsync(), $"ceph{(int)release}.snapshot");
        var anonymized = Keep(await source.SnapshotAsync("--anonymize"), $"ceph{(int)release}-anonymized.snapshot");

        Assert.Equal(before, await ReadStateAsync(source.Cluster));
        await AssertPrivateAsync(source.Cluster, plain, anonymized);
        await AssertDescribesAsync(source.Cluster, plain, release);
        AssertSamePlacement(SnapshotReader.Read(plain), SnapshotReader.Read(anonymized));
        await AssertRefusesKeyWithoutManagerCapsAsync(source);

        await using var manager = await ManagerProcess.StartAsync(source.Cluster, "zebramgr", Token);
        await manager.UntilStandbyAsync(Token);
        await source.Cluster.KillAsync("mgr.x", Token);
        await source.RunAsync("mgr fail x");
        await manager.UntilAvailableAsync(Token);
        await source.UntilSettledAsync();

        var underMgrp = await source.SnapshotAsync();
        await AssertPrivateAsync(source.Cluster, underMgrp, await source.SnapshotAsync("--anonymize"));
        AssertSamePlacement(SnapshotReader.Read(plain), SnapshotReader.Read(underMgrp));
    }

    private static string Keep(string snapshot, string name)
    {
        if (Environment.GetEnvironmentVariable("MGRP_KEEP_SNAPSHOTS") is { Length: > 0 } folder)
        {
            File.Copy(snapshot, Path.Combine(folder, name), overwrite: true);
        }

        return snapshot;
    }

    private static async Task PlantAsync(SourceCluster source)
    {
        await source.RunAsync(
            $"config-key set mgr/.secrets/webhook/token {Secret}1",
            $"config set client.rgw.zebragateway rgw_keystone_admin_password {Secret}2",
            $"config set mgr mgr/dashboard/GRAFANA_API_PASSWORD {Secret}3 --force",
            $"osd pool application set {SourceCluster.FastPool} zebraapp token {Secret}4",
            $"osd erasure-code-profile set zebra_other k=2 m=1 crush-device-class=zebraclass note={Secret}5",
            "config set osd/host:zebrahost2 osd_memory_target 2147483648",
            "config set osd/class:zebraclass osd_max_scrubs 2",
            "config set client.rgw.zebragateway rgw_thread_pool_size 128",
            $"osd pool mksnap {SourceCluster.FastPool} zebrasnap",
            "osd set-group noout zebrarack1",
            "osd blocklist add 127.77.66.55:0/1",
            "fs mirror enable zebrafs",
            "fs mirror peer_add zebrafs 0c5e5d3e-7a55-4a0b-9d0e-3f6f4b1f2a10 client.zebrapeer@zebrasite zebraremote");
        await source.UntilSettledAsync();
    }

    private static async Task<string> ReadStateAsync(RealCluster cluster) =>
        await cluster.AskAsync("osd dump", Token) + await cluster.AskAsync("config dump", Token) + await cluster.AskAsync("auth ls", Token);

    private static async Task AssertPrivateAsync(RealCluster cluster, string plain, string anonymized)
    {
        var keys = JsonElement.Parse(await cluster.AskAsync("auth ls -f json", Token)).GetProperty("auth_dump").EnumerateArray()
            .Select(static entity => entity.GetProperty("key").ToString()).ToList();
        var (plainFile, anonymizedFile) = (UnpackedSnapshot.Read(plain), UnpackedSnapshot.Read(anonymized));
        foreach (var file in (UnpackedSnapshot[])[plainFile, anonymizedFile])
        {
            Assert.Empty(keys.Append(Secret).SelectMany(file.EntriesWith));
            Assert.Empty(keys.SelectMany(key => file.EntriesWith(Convert.FromBase64String(key)[^16..])));
        }

        var snapshot = SnapshotReader.Read(plain);
        IPAddress[] addresses = [snapshot.MonMap.Monitors["a"].Addresses.Legacy.EndPoint!.Address, IPAddress.Parse("127.77.66.55")];
        Guid[] uuids = [Guid.Parse(cluster.Fsid), .. snapshot.OsdMap.Daemons.Uuids.Take(SourceCluster.Osds)];
        string[] texts =
        [
            SourceCluster.Mark, Path.GetFileName(cluster.Folder), $"\"{snapshot.Metadata["osd.0"]["hostname"]}\"",
            .. addresses.Select(static address => address.ToString()), .. uuids.Select(static uuid => uuid.ToString()),
        ];
        Assert.All(texts, text => Assert.NotEmpty(plainFile.EntriesWith(text)));
        Assert.Empty(texts.SelectMany(anonymizedFile.EntriesWith));

        // In a sockaddr_in, eight zero bytes follow the address.
        var binary = addresses.Select(static address => (byte[])[.. address.GetAddressBytes(), .. new byte[8]])
            .Concat(uuids.Select(static uuid => uuid.ToByteArray(bigEndian: true))).ToList();
        Assert.All(binary, bytes => Assert.NotEmpty(plainFile.EntriesWith(bytes)));
        Assert.Empty(binary.SelectMany(anonymizedFile.EntriesWith));
    }

    private static async Task AssertDescribesAsync(RealCluster cluster, string path, CephRelease release)
    {
        var snapshot = SnapshotReader.Read(path);
        Assert.StartsWith($"{(int)release}.2.", snapshot.CephVersion, StringComparison.Ordinal);
        Assert.Contains(new SnapshotOption("osd", "host:zebrahost2", "osd_memory_target", "2147483648"), snapshot.Options);
        var hasBalancerOption = snapshot.Options.Any(static option => option.Name == "mgr/balancer/active");
        Assert.True(hasBalancerOption || release == CephRelease.Reef); // Debian's ceph-mgr 18.2.7 loads no modules.
        Assert.Contains("balancer", snapshot.Modules);
        Assert.Equal("zebrahost1", snapshot.Metadata["mds.zebramds"]["hostname"]);
        Assert.Equal(2, snapshot.Omissions.Count); // The options and the custom values, but no lagging PGs.

        var file = UnpackedSnapshot.Read(path);
        var osdMap = JsonNode.Parse(await cluster.AskAsync("osd dump -f json", Token))!;
        foreach (var key in (string[])["epoch", "osds", "pg_upmap_items", "crush_node_flags", "blocklist"])
        {
            Assert.True(JsonNode.DeepEquals(osdMap[key], file.Document("osd_map")[key]), $"osd_map differs in {key}");
        }

        var pgs = JsonNode.Parse(await cluster.AskAsync("pg dump pgs -f json", Token))!;
        Assert.Equal(DescribePgs(pgs), DescribePgs(file.Document("pg_stats")));
        Assert.Contains("\"1 osds down\"", file.Document("health")["json"]!.ToString(), StringComparison.Ordinal);
    }

    private static List<string> DescribePgs(JsonNode dump) =>
    [
        .. dump["pg_stats"]!.AsArray()
            .Select(static pg => $"{pg!["pgid"]} {pg["state"]} {pg["acting"]!.ToJsonString()} {pg["stat_sum"]!["num_objects"]}")
            .Order(StringComparer.Ordinal),
    ];

    private static void AssertSamePlacement(ClusterSnapshot expected, ClusterSnapshot actual)
    {
        var mapper = new PgMapper(actual.OsdMap);
        foreach (var (id, reported) in expected.PgMap.Pgs)
        {
            Assert.Equal(reported.Acting, actual.PgMap.Pgs[id].Acting);
            Assert.Equal(reported.Acting, mapper.Map(id).Acting);
        }
    }

    private static async Task AssertRefusesKeyWithoutManagerCapsAsync(SourceCluster source)
    {
        var keyring = await source.CreateKeyAsync("client.weak", "weak.keyring", "mon", "allow r");
        var path = Path.Combine(source.Cluster.Folder, "refused.snapshot");

        var run = await source.RunSnapshotAsync("--id", "weak", "-k", keyring, "-o", path, "--timeout", "20");

        Assert.True(run.ExitCode == 1 && run.Error.Contains("mgr 'allow r'", StringComparison.Ordinal), run.Everything);
        Assert.False(File.Exists(path));
    }
}
