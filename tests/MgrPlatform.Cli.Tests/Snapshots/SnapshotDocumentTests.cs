using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Snapshots;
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
            var expected = Values(recorded[document]!.DeepClone()).Order(StringComparer.Ordinal);
            Assert.Equal(expected, Values(JsonNode.Parse(documents[document].Span)).Order(StringComparer.Ordinal));
        }
    }

    /// <summary>Numbers are parsed, because Python and Ceph print the same number with different digits.</summary>
    internal static IEnumerable<string> Values(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(static member => Values(member.Value)),
        JsonArray items => items.SelectMany(Values),
        _ when node!.GetValueKind() == JsonValueKind.Number =>
            [string.Create(CultureInfo.InvariantCulture, $"{node.GetPath()}={(double)node}")],
        _ => [$"{node.GetPath()}={node}"],
    };
}
