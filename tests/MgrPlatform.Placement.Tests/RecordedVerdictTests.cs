using System.Text.Json.Nodes;
using MgrPlatform.Configuration;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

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

    [Fact]
    public void Ok_to_stop_refuses_each_stop_that_harms_a_PG_in_a_preview()
    {
        HashSet<string> codes = ["inactive", "not_recovered", "damaged_copy"];
        HashSet<string> seen = [];
        foreach (var snapshot in Cases.Select(static one => one.Data.Item1).Distinct())
        {
            var baseline = Load(snapshot);
            var check = new StopCheck(baseline.Usage.Statistics!, baseline.Map);
            foreach (var osd in Enumerable.Range(0, baseline.Map.Client.MaxOsd).Where(baseline.Map.IsUp))
            {
                var harms = codes.Intersect(Assess(baseline, $"osd stop {osd}").Reasons.Select(static reason => reason.Code)).ToList();
                seen.UnionWith(harms);
                Assert.False(harms.Count > 0 && check.Report([osd]).IsSafe, $"{snapshot}, osd.{osd}: {string.Join(", ", harms)}");
            }
        }

        Assert.Equal(codes, seen);
    }

    [Fact]
    public async Task A_module_learns_that_a_stretched_PG_needs_both_sites()
    {
        var model = await ModelChannel.LoadAsync(Load("20.2-stretch-3-000.snapshot").Map);
        var sites = model.Buckets.Values.Where(static bucket => bucket is { Type: "datacenter", Osds.Count: > 1 }).ToList();
        Dictionary<string, IReadOnlyList<int>> acting = new()
        {
            [model.Pgs[0].Id] = [sites[0].Osds[0], sites[1].Osds[0]],
            [model.Pgs[1].Id] = sites[0].Osds,
            [model.Pgs[2].Id] = [sites[0].Osds[0]],
        };

        var result = await model.WhatIfAsync(new() { Acting = acting }, TestContext.Current.CancellationToken);

        Assert.Equal(acting.Keys.Skip(1), result.Inactive);
    }

    [Fact]
    public async Task A_module_gets_the_ratios_that_the_OSDs_enforce()
    {
        var map = Load(FalseAlarm).Map;
        var unordered = map.Daemons with { NearFullRatio = 0.75f, BackfillFullRatio = 0.5f, FullRatio = 0 };

        var model = await ModelChannel.LoadAsync(map with { Daemons = unordered });

        Assert.Equal((0.75, 0.75, 0.95), (model.NearfullRatio, model.BackfillfullRatio, model.FullRatio));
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
