using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tests.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Pg;

public sealed class PgSelectionTests
{
    private static readonly string AllFields = $"pg_stats {string.Join(' ', PgFieldNames.All)}";

    [Fact]
    public void The_SDKs_list_exactly_the_fields_that_the_manager_writes() =>
        Assert.Equal(PgField.ByName.Keys.Order(StringComparer.Ordinal), PgFieldNames.All.Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(PgScene.Names), MemberType = typeof(PgScene))]
    public void Each_field_has_the_value_that_ceph_mgr_gave_a_module_or_is_null_if_its_release_lacks_it(string sceneName)
    {
        var scene = PgScene.Load(sceneName);
        var recorded = JsonNode.Parse(scene.Document("pg_stats").GetRawText())!["pg_stats"]!.AsArray()
            .ToDictionary(static pg => $"{pg!["pgid"]}");

        var selected = Rows(SourceOf(scene.Play().Current).Find(AllFields)!);

        Assert.Equal(recorded.Count, selected.Count);
        foreach (var pg in selected)
        {
            var whole = recorded[$"{pg!["pgid"]}"]!;
            Assert.Equal(PgFieldNames.All.Count, pg.AsObject().Count);
            Assert.All(PgFieldNames.All, name => Assert.True(JsonNode.DeepEquals(whole[name] ?? whole["stat_sum"]![name], pg[name]), name));
        }
    }

    [Fact]
    public void A_value_is_null_if_the_OSD_is_too_old_for_it_or_has_not_reported()
    {
        var old = GeneratedCluster.On(1, 2, 3);
        PgStat[] pgs = [old with { StructVersion = PgStat.ReefVersion, ScrubDuration = 2 }, old, new()];

        var source = SourceOf(GeneratedCluster.Of(pgs.Length, seed => pgs[seed]), Release.Reef);

        Assert.Equal(
            """
            {"pg_stats":[{"acting":[1,2,3],"scrub_duration":2.0,"state":"active+clean"},
            {"acting":[1,2,3],"scrub_duration":null,"state":"active+clean"},{"acting":null,"scrub_duration":null,"state":"unknown"}]}
            """.ReplaceLineEndings(""),
            Encoding.UTF8.GetString(source.Find("pg_stats state scrub_duration acting")!.Json.Span));
    }

    [Fact]
    public void Readers_of_the_same_fields_share_a_version_until_one_of_those_fields_changes()
    {
        var cluster = new BusyCluster(osds: 4, pgs: 16);
        cluster.Send(cluster.NextReports());
        cluster.Tick();
        var (states, versions) = (cluster.Documents.Find("pg_stats pgid state"), cluster.Documents.Find("pg_stats version")!);

        cluster.Send(cluster.NextReports());
        cluster.Tick();

        Assert.Same(states, cluster.Documents.Find("pg_stats state  pgid state"));
        Assert.True(cluster.Documents.Find("pg_stats version")!.Version > versions.Version);
    }

    [Fact]
    public void A_selection_that_others_have_displaced_returns_with_a_higher_version()
    {
        var source = SourceOf(PgScene.Load("healthy").PlayAtRest().Current);
        var first = source.Find("pg_stats pgid state")!;

        Assert.All(PgFieldNames.All, name => Assert.NotNull(source.Find($"pg_stats {name}")));

        Assert.True(source.Find("pg_stats pgid state")!.Version > first.Version);
    }

    [Fact]
    public void A_large_selection_is_not_kept_in_memory()
    {
        var source = SourceOf(PgMap.Restore(BusyCluster.Map(osds: 1, pgs: 8192), new PgMapImage()));

        Assert.True(source.Find(AllFields)!.IsStreamed);
        Assert.False(source.Find("pg_stats state")!.IsStreamed);
    }

    [Fact]
    public void A_selection_from_a_pinned_document_equals_the_one_from_the_PG_map()
    {
        var source = SourceOf(GeneratedCluster.Of(2, static seed => seed == 0 ? GeneratedCluster.On(1, 2, 3) : new PgStat()));
        var direct = source.Find(AllFields)!;

        var pinned = PinnedSelection.Find(AllFields, source.Find("pg_stats")!)!;

        Assert.True(JsonNode.DeepEquals(Rows(direct), Rows(pinned)));
        Assert.True(pinned.Version > direct.Version);
    }

    private static PgDocumentSource SourceOf(PgMapSnapshot map, Release release = Release.Pacific) =>
        new(() => release, TimeProvider.System) { Map = map };

    private static JsonArray Rows(Document document) => JsonNode.Parse(document.Json.Span)!["pg_stats"]!.AsArray();
}
