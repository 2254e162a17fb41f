using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary>The types that <c>plugin-sdk/types</c> generates, and documents that were recorded from Ceph.</summary>
public sealed class DocumentTypeTests
{
    [Fact]
    public async Task The_generated_files_are_current()
    {
        var run = await ToolRun.RunAsync(RepositoryFolder.File("plugin-sdk/types"), "python3", "generate.py", "--check");

        Assert.True(run.ExitCode == 0, run.Everything);
    }

    [Theory]
    [InlineData("healthy")]
    [InlineData("recovering")]
    [InlineData("two_down")]
    public void The_statistics_that_ceph_mgr_gave_a_module_have_their_types(string scene)
    {
        var documents = new RecordedScene(scene).ReadDocuments();

        string[] names = ["df", "pg_summary", "osd_stats"];
        Assert.Empty(names.SelectMany(name => StrictDocuments.FindMismatch(name, documents[name]!.ToJsonString())));
    }

    [Theory]
    [InlineData("osd_map", "moments/degraded/osd_dump.json")]
    [InlineData("osd_map", "vectors/enc/OSDMap.full.tier_bloom.ceph.json")]
    [InlineData("fs_map", "moments/degraded/fs_dump.json")]
    [InlineData("fs_map", "vectors/enc/FSMap.mirror_peer.ceph.json")]
    [InlineData("health", "moments/degraded/health.json")]
    public void The_maps_and_the_health_that_Ceph_printed_have_their_types(string name, string file)
    {
        var json = File.ReadAllText(RepositoryFolder.File($"tests/assets/{file}"));

        Assert.Empty(StrictDocuments.FindMismatch(name, name == "health" ? new JsonObject { ["json"] = json }.ToJsonString() : json));
    }

    [Fact]
    public void The_documents_of_the_sample_snapshot_have_their_types_and_values()
    {
        var sample = UnpackedSnapshot.Read(SampleSnapshot.Path);
        Assert.Empty(StrictDocuments.Names.SelectMany(name => StrictDocuments.FindMismatch(name, sample.Document(name).ToJsonString())));

        var osdMap = ClusterDocument.Read<OsdMapDocument>(JsonElement.Parse(sample.Entries["documents/osd_map.json"]));
        var health = ClusterDocument.Read<HealthDocument>(JsonElement.Parse(sample.Entries["documents/health.json"])).ReadReport();

        Assert.Equal([7], osdMap.Osds.Where(static osd => osd.Up == 0).Select(static osd => osd.Id));
        Assert.Equal("1 osds down", health.Checks["OSD_DOWN"].Summary.Message);
    }

    [Theory]
    [InlineData("""{"osd_stats": []}""")]
    [InlineData("""{"osd_stats": [], "pool_statfs": [], "more": 1}""")]
    [InlineData("""{"osd_stats": [], "pool_statfs": {}}""")]
    public void The_check_finds_a_missing_key_an_unknown_key_and_a_wrong_type(string json) =>
        Assert.Single(StrictDocuments.FindMismatch("osd_stats", json));

    [Fact]
    public void A_module_can_read_a_partial_document_with_unknown_keys()
    {
        var map = ClusterDocument.Read<OsdMapDocument>(JsonElement.Parse("""{"osds": [{"osd": 3, "in": 1, "future": true}]}"""));

        Assert.Equal((3, 1), (map.Osds[0].Id, map.Osds[0].In));
        Assert.Empty(map.Osds[0].PublicAddrs.Addrvec);
        Assert.Empty(map.Pools);
        Assert.Null(map.PgUpmapPrimaries);
    }
}
