using System.Collections.Immutable;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using WireHealthCheck = MgrPlatform.Wire.Maps.Health.HealthCheck;
using WireProgress = MgrPlatform.Wire.Maps.Health.ProgressEvent;
using WireSeverity = MgrPlatform.Wire.Maps.Health.HealthSeverity;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class ReportBuilderTests
{
    private static readonly byte[] Digest = [1, 2, 3];

    [Fact]
    public void A_report_has_the_checks_of_modules_and_of_placement_groups()
    {
        var report = ReportBuilder.Build(
            7,
            ImmutableSortedDictionary<string, HealthCheck>.Empty.Add("MINE", new HealthCheck(HealthSeverity.Error, "bad", 2, ["a", "b"])),
            new Dictionary<string, WireHealthCheck> { ["PG_DEGRADED"] = new(WireSeverity.Warning, "degraded", [], 1) },
            null,
            new Dictionary<string, WireProgress> { ["1"] = new("Moving", 0.5f, true) },
            Digest,
            out var problem);

        Assert.Empty(problem);
        var kind = MMonMgrReport.KindOf;
        var read = (MMonMgrReport)MessageCodec.Decode(
            kind.Type, kind.Version, 1, MessageCodec.EncodeFront(report), default, report.EncodeData(default));
        Assert.Equal(["MINE", "PG_DEGRADED"], read.HealthChecks.Checks.Keys);
        Assert.Equal(WireSeverity.Error, read.HealthChecks.Checks["MINE"].Severity);
        Assert.Equal(["a", "b"], read.HealthChecks.Checks["MINE"].Detail);
        Assert.Equal(Digest, read.Data.ToArray());
    }

    [Fact]
    public void Building_a_report_without_a_digest_returns_a_problem()
    {
        ReportBuilder.Build(
            7,
            ImmutableSortedDictionary<string, HealthCheck>.Empty,
            new Dictionary<string, WireHealthCheck>(),
            null,
            new Dictionary<string, WireProgress>(),
            ReadOnlyMemory<byte>.Empty,
            out var problem);

        Assert.NotEmpty(problem);
    }

    [Theory]
    [InlineData("osd", "3", """{"prefix":"osd metadata","format":"json","id":3}""")]
    [InlineData("mon", "a", """{"prefix":"mon metadata","format":"json","id":"a"}""")]
    [InlineData("mds", "m", """{"prefix":"mds metadata","format":"json","who":"m"}""")]
    [InlineData("mgr", null, """{"prefix":"mgr metadata","format":"json"}""")]
    public void A_metadata_query_uses_the_Ceph_command_syntax(string type, string? id, string expected) =>
        Assert.Equal(expected, MetadataQuery.Command(type, id).ToJsonString());

    [Fact]
    public void Metadata_of_one_or_many_daemons_is_parsed_and_unnamed_entries_are_skipped()
    {
        var many = MetadataQuery.Read("osd", null, """[{"id":0,"hostname":"vm"},{"hostname":"x"},{"id":1,"cpu":4}]"""u8.ToArray())
            .ToArray();
        var one = Assert.Single(MetadataQuery.Read("mds", "m", """{"hostname":"vm"}"""u8.ToArray()));

        Assert.Equal(["osd.0", "osd.1"], many.Select(static daemon => daemon.Key.ToString()));
        Assert.Equal("4", many[1].Metadata["cpu"]);
        Assert.Equal(("mds.m", "vm"), (one.Key.ToString(), one.Metadata["hostname"]));
        Assert.Empty(MetadataQuery.Read("osd", null, "nonsense"u8.ToArray()));
    }

    [Fact]
    public void Control_characters_in_health_checks_do_not_reach_the_monitors()
    {
        const string Text = "a\u001b[2J\r\n[ERR] FORGED";
        var report = ReportBuilder.Build(
            7,
            ImmutableSortedDictionary<string, HealthCheck>.Empty.Add("MINE", new HealthCheck(HealthSeverity.Warning, Text, 1, [Text])),
            new Dictionary<string, WireHealthCheck> { ["ALERT\a"] = new(WireSeverity.Warning, Text, [Text], 1) },
            null,
            new Dictionary<string, WireProgress>(),
            Digest,
            out _);

        Assert.Equal(["ALERT?", "MINE"], report.HealthChecks.Checks.Keys);
        Assert.All(report.HealthChecks.Checks.Values, static check =>
        {
            Assert.Equal("a?[2J??[ERR] FORGED", check.Summary);
            Assert.Equal(["a?[2J\n    [ERR] FORGED"], check.Detail);
        });
    }
}
