using System.Text.Json.Nodes;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Cli.Tests.Snapshots;

public sealed class SnapshotDocumentTests
{
    [Theory]
    [InlineData("healthy")]
    [InlineData("recovering")]
    [InlineData("two_down")]
    public void The_documents_of_a_snapshot_have_the_values_that_ceph_mgr_gave_a_module(string name)
    {
        var scene = new RecordedScene(name);
        var match = EpochMatch.Of(scene.ReadMap<OsdMap>("osdmap.bin"), scene.ReadMap<PgMapImage>("pgmap.bin"));
        var cluster = new CapturedCluster(new ClusterSnapshot { OsdMap = match.OsdMap, PgMap = match.PgMap }, new MgrMap(), Health: null);

        var documents = SnapshotContent.Of(cluster, anonymize: false).Documents;

        var recorded = scene.ReadDocuments();
        foreach (var document in (string[])["df", "pg_summary"])
        {
            var expected = JsonValues.Of(recorded[document]!.DeepClone()).Order(StringComparer.Ordinal);
            Assert.Equal(expected, JsonValues.Of(JsonNode.Parse(documents[document].Span)).Order(StringComparer.Ordinal));
        }
    }
}
