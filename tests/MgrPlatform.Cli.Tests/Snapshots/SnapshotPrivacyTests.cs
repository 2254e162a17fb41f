using System.Text.Json;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Cli.Tests.Snapshots;

public sealed class SnapshotPrivacyTests
{
    private static readonly CapturedCluster Source = PlantedCluster.Create();
    private static readonly byte[] Plain = Write(anonymize: false);
    private static readonly byte[] Anonymized = Write(anonymize: true);

    [Fact]
    public void No_secret_is_in_any_snapshot()
    {
        string[] secrets = [PlantedCluster.Secret, PlantedCluster.Pin];

        Assert.Empty(secrets.SelectMany(UnpackedSnapshot.Read(Plain).EntriesWith));
        Assert.Empty(secrets.SelectMany(UnpackedSnapshot.Read(Anonymized).EntriesWith));
    }

    [Fact]
    public void Options_that_could_hold_a_secret_are_omitted_and_listed()
    {
        var snapshot = Read(Plain);

        Assert.Equal(Source.Snapshot.Options.Take(4), snapshot.Options);
        Assert.Equal(
            [
                "Options that could hold a secret were left out: osd_op_queue, osd_max_backfills, key, public_network, future_option, "
                    + "mgr/balancer/mode, mgr/balancer/pin, mgr/zebra_backup/mode.",
                "Custom values in pools and erasure code profiles were left out: 16.",
            ],
            snapshot.Omissions);
    }

    [Theory]
    [InlineData("mon_osd_down_out_subtree_limit", "host", true)]
    [InlineData("mon_osd_reporter_subtree_level", "hunter2", false)]
    [InlineData("osd_pool_default_erasure_code_profile", "plugin=isa k=4 m=2 crush-root=zebradefault crush-device-class=zebrassd", true)]
    [InlineData("osd_pool_default_erasure_code_profile", "plugin=hunter2 k=4", false)]
    [InlineData("rbd_default_features", "layering, exclusive-lock", true)]
    [InlineData("mgr/balancer/mode", "pgs,bytes", true)]
    [InlineData("mgr/balancer/mode", "192.0.2.1", false)]
    public void A_text_option_stays_if_its_value_can_be_validated(string name, string value, bool stays)
    {
        var source = Source with { Snapshot = Source.Snapshot with { Options = [new("global", "", name, value)] } };

        var options = SnapshotContent.Of(source, anonymize: true).Snapshot.Options;

        Assert.Equal(stays ? 1 : 0, options.Count);
        Assert.All(options, static option => Assert.DoesNotContain(PlantedCluster.Name, option.Value, StringComparison.Ordinal));
    }

    [Fact]
    public void A_chosen_modules_options_stay_unless_they_are_undeclared_or_URLs()
    {
        SnapshotOption kept = new("mgr", "", "mgr/zebra_backup/mode", "weekly");
        SnapshotOption[] options = [kept, kept with { Value = "https://example/hunter2" }, kept with { Name = "mgr/zebra_backup/pin" }];
        var source = Source with { Snapshot = Source.Snapshot with { Options = options } };

        Assert.Equal([kept], SnapshotContent.Of(source, anonymize: false, "zebra_backup").Snapshot.Options);
        Assert.Throws<SnapshotException>(() => SnapshotContent.Of(source, anonymize: false, "misspelled"));
    }

    [Fact]
    public void No_name_address_or_UUID_is_in_an_anonymized_snapshot_as_text_or_as_bytes()
    {
        var (plain, anonymized) = (UnpackedSnapshot.Read(Plain), UnpackedSnapshot.Read(Anonymized));
        Guid[] uuids = [Source.Snapshot.OsdMap.Client.Fsid, .. Source.Snapshot.OsdMap.Daemons.Uuids.Take(8)];
        string[] texts = [PlantedCluster.Name, $"{PlantedCluster.IPv4}", $"{PlantedCluster.IPv6}", .. uuids.Select(static id => $"{id}")];
        byte[][] binary =
        [
            PlantedCluster.IPv4.GetAddressBytes(), PlantedCluster.IPv6.GetAddressBytes(),
            .. uuids.Select(static id => id.ToByteArray(bigEndian: true)),
        ];

        Assert.All(texts, text => Assert.NotEmpty(plain.EntriesWith(text)));
        Assert.All(binary, bytes => Assert.NotEmpty(plain.EntriesWith(bytes)));
        Assert.Empty(texts.SelectMany(anonymized.EntriesWith));
        Assert.Empty(binary.SelectMany(anonymized.EntriesWith));
    }

    [Fact]
    public void A_name_has_the_same_replacement_everywhere()
    {
        var snapshot = Read(Anonymized);
        var (map, source) = (snapshot.OsdMap.Client, Source.Snapshot.OsdMap.Client.Crush!);
        var host = Replaced(source, map.Crush!, "zebrahost-2");
        var deviceClass = map.Crush!.ClassNames[source.ClassNames.Single(static name => name.Value == "zebrassd").Key];
        var (osd0, osd1) = (snapshot.Metadata["osd.0"], snapshot.Metadata["osd.1"]);
        var filesystem = snapshot.FsMap.Filesystems[0].MdsMap;

        Assert.Equal([host, host], [osd0["hostname"], osd1["hostname"]]);
        Assert.Equal($"host:{host}/class:{deviceClass}", snapshot.Options[0].Mask);
        Assert.Equal($"{host}~{deviceClass}", Replaced(source, map.Crush, "zebrahost-2~zebrassd"));
        Assert.Equal(["sda=device-1,sdb=device-2", "sdb=device-2"], [osd0["device_ids"], osd1["device_ids"]]);
        Assert.Equal("[v2:198.18.0.1:6800/1,v1:[2001:db8::2]:6801/1]", osd0["front_addr"]);
        Assert.Equal(osd0["front_addr"], map.ClientAddresses[0].ToString());
        Assert.Equal(map.Fsid, snapshot.MonMap.Fsid);
        Assert.Equal(filesystem.FsName, map.Pools[1].Applications["cephfs"]["data"]);
        Assert.Contains($"mds.{filesystem.Daemons[1].Name}", snapshot.Metadata.Keys);
        Assert.Equal(Replaced(source, map.Crush, "zebradefault"), map.ErasureCodeProfiles[map.Pools[3].ErasureCodeProfile]["crush-root"]);
        Assert.Equal(map.Crush.ItemNames.Count, map.Crush.ItemNames.Values.Distinct().Count());
    }

    [Fact]
    public void Anonymizing_changes_no_placement_and_no_number()
    {
        var (plain, anonymized) = (UnpackedSnapshot.Read(Plain), UnpackedSnapshot.Read(Anonymized));
        var snapshot = Read(Anonymized);

        Assert.Equal(0, EpochMatch.Of(snapshot.OsdMap, snapshot.PgMap).LaggingPgs);
        Assert.Equal(plain.Entries["documents/pg_stats.json"], anonymized.Entries["documents/pg_stats.json"]);
        Assert.Equal(PoolUsage(plain), PoolUsage(anonymized));
    }

    [Fact]
    public void Health_keeps_every_check_and_only_the_texts_that_are_safe()
    {
        var (plain, anonymized) = (Checks(Plain), Checks(Anonymized));

        Assert.Contains("osd.7 (host=zebrahost-2) is down", plain.GetProperty("OSD_DOWN").ToString(), StringComparison.Ordinal);
        Assert.Equal("1 osds down", anonymized.GetProperty("OSD_DOWN").GetProperty("summary").GetProperty("message").GetString());
        Assert.Equal(["OSD_DOWN", "MON_DISK_LOW", "MGR_MODULE_ERROR", "CHECK_1"], anonymized.EnumerateObject().Select(static c => c.Name));
    }

    private static string Replaced(CrushMap source, CrushMap anonymized, string name) =>
        anonymized.ItemNames[source.ItemNames.Single(item => item.Value == name).Key];

    private static List<string> PoolUsage(UnpackedSnapshot file) =>
        [.. file.Document("df")["pools"]!.AsArray().Select(static pool => pool!["stats"]!.ToJsonString())];

    private static JsonElement Checks(byte[] file) =>
        JsonElement.Parse(UnpackedSnapshot.Read(file).Document("health")["json"]!.ToString()).GetProperty("checks");

    private static ClusterSnapshot Read(byte[] file) => SnapshotReader.Read(new MemoryStream(file), "test.snapshot");

    private static byte[] Write(bool anonymize)
    {
        var content = SnapshotContent.Of(Source, anonymize);
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, content.Snapshot, content.Documents);
        return file.ToArray();
    }
}
