using System.Text.Json.Nodes;
using MgrPlatform.Configuration;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Placement;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Manager.Tests.Placement;

/// <summary>States of real clusters, each with a command and what Ceph then did. See <c>tests/assets/verdicts/README.md</c>.</summary>
public sealed class RecordedVerdictTests
{
    // A down PG does not report which of its two down OSDs has current data, so purging either is a risk. This one was not needed.
    private const string FalseAlarm = "20.2-4-009.snapshot";

    private static readonly string Folder = RepositoryFolder.File("tests/assets/verdicts");

    public static IEnumerable<TheoryDataRow<string, string, string>> Cases => File.ReadLines(Path.Combine(Folder, "cases.jsonl"))
        .Select(static line => JsonNode.Parse(line)!)
        .Select(static one => new TheoryDataRow<string, string, string>($"{one["snapshot"]}", $"{one["script"]}", $"{one["outcome"]}"));

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_verdict_matches_what_ceph_did(string snapshot, string script, string outcome)
    {
        var assessment = Assess(Load(snapshot), script);

        var reasons = assessment.Reasons.FindAll(static reason => reason.IsUnsafe);
        var text = string.Join(' ', assessment.Reasons.Select(static reason => reason.Text));
        var isUnsafe = reasons.Count > 0;
        Assert.True(isUnsafe == (outcome != "harmless" || snapshot == FalseAlarm), text);
        Assert.True(outcome != "lost_data" || reasons.Exists(static reason => reason.Code is "data_lost" or "data_deleted"), text);
    }

    // The OSDs are 8% full. Pool device_health_metrics was never written to, and the other pool's logs are trimmed.
    [Theory]
    [InlineData("osd pool set device_health_metrics size 3", "warning")]
    [InlineData("osd out 1", "unsafe")]
    public void Backfillfull_blocks_only_pgs_with_trimmed_logs(string command, string verdict)
    {
        var script = $"ceph osd set-nearfull-ratio 0.04; ceph osd set-backfillfull-ratio 0.05; ceph {command}";

        var assessment = Assess(Load("16.2-unused-pool.snapshot"), script);

        Assert.Equal(verdict, Reason.VerdictOf(assessment.Reasons));
    }

    [Fact]
    public void No_stop_passes_that_ok_to_stop_refuses()
    {
        var refusals = 0;
        foreach (var snapshot in Cases.Select(static one => one.Data.Item1).Distinct())
        {
            var baseline = Load(snapshot);
            var check = new StopCheck(baseline.Usage.Statistics!, baseline.Map);
            var running = Enumerable.Range(0, baseline.Map.Client.MaxOsd).Where(baseline.Map.IsUp);
            foreach (var osd in running.Where(osd => check.Report([osd]).BadCount > 0))
            {
                refusals++;
                Assert.Equal((snapshot, osd, "unsafe"), (snapshot, osd, Reason.VerdictOf(Assess(baseline, $"osd stop {osd}").Reasons)));
            }
        }

        Assert.InRange(refusals, 20, int.MaxValue);
    }

    private static Baseline Load(string name)
    {
        var snapshot = SnapshotReader.Read(Path.Combine(Folder, name));
        var usage = new ClusterUsage(new PgMapper(snapshot.OsdMap), PgMap.Restore(snapshot.OsdMap, snapshot.PgMap));
        var settings = new OsdSettings(snapshot.Options, new ConfigSnapshot(ManagerKeys.All));
        return new Baseline(snapshot.OsdMap, usage, settings, static _ => null, IsStale: false);
    }

    private static Assessment Assess(Baseline baseline, string script) =>
        Assessment.Of(baseline, new AssessmentRequest(script), TestContext.Current.CancellationToken);
}
