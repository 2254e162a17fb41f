using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Guards;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

/// <summary><c>preview</c> must predict the first wait of <c>mgrp guard</c>.</summary>
[Trait("tier", "slow")]
public sealed class GuardAgreementTests
{
    private static readonly string[] Lines =
    [
        "reboot h0", "reboot h1", "reboot a", "restart osd.0", "start osd.3", "stop osd.3", "stop h0 h1", "stop mon.a mon.b",
        "stop mds.m mds.n", "remove osd.3", "osd out 0", "osd out 999", "osd set noout", "osd pause", "osd destroy 3",
        "osd destroy 3 -- ceph osd destroy 3 --force", "osd safe-to-destroy 3",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void The_simulation_and_the_gate_agree_after_a_drain() => Compare("drained, with paused backfill elsewhere");

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("healthy")]
    [InlineData("OSD down")]
    [InlineData("monitor down")]
    [InlineData("recovering")]
    [InlineData("draining")]
    [InlineData("paused drain")]
    [InlineData("NoUp")]
    [InlineData("NoDown")]
    [InlineData("NoRecover")]
    public void The_simulation_and_the_gate_agree(string state) => Compare(state);

    /// <summary>The simulation must pass exactly if the gate does once Ceph has finished the work that it can do.</summary>
    private static void Compare(string state)
    {
        var cluster = Stage(state);
        var baseline = cluster.Sample().ToBaseline(null);
        var predicted = Array.ConvertAll(Lines, line => PredictObstacle(baseline, line));

        if (state is "recovering" or "draining")
        {
            cluster.FinishBackfill();
        }

        ClusterSample[] samples = [cluster.Sample(), cluster.Sample(), cluster.Sample()];
        Assert.All(Lines, (line, index) =>
        {
            var parts = line.Split(" -- ");
            var gate = new ChangeGate(new AssessmentRequest(parts[0]), parts[1..]);
            var decision = Array.ConvertAll(samples, sample => gate.Next(sample, TimeSpan.Zero, Token))[^1];
            var obstacle = predicted[index];
            Assert.True((obstacle is null) == (decision is GateDecision.Proceed), $"guard: {decision}; preview: {obstacle}");
        });
    }

    private static string? PredictObstacle(Baseline baseline, string line)
    {
        try
        {
            var assessment = Assessment.Of(baseline, new AssessmentRequest($"mgrp guard {line}"), Token);
            return assessment.Reasons.Find(static reason => reason.IsUnsafe || reason.IsGap)?.Text;
        }
        catch (ModuleCallException refusal)
        {
            return refusal.Message;
        }
    }

    private static SampledCluster Stage(string state)
    {
        var cluster = new SampledCluster();
        switch (state)
        {
            case "healthy":
                break;
            case "OSD down":
                cluster.SetFlag(OsdMapFlags.NoOut);
                cluster.SetState(3, OsdState.Exists);
                cluster.ReportPgs();
                break;
            case "monitor down":
                cluster.Quorum = "0, 1";
                break;
            case "recovering":
                cluster.ReportRecovery(3);
                break;
            case "draining":
                cluster.StartDrain(3);
                break;
            case "paused drain":
                cluster.SetFlag(OsdMapFlags.NoBackfill);
                cluster.StartDrain(3);
                break;
            case "drained, with paused backfill elsewhere":
                cluster.MarkOut(3);
                cluster.SetState(3, OsdState.Exists);
                cluster.SetFlag(OsdMapFlags.NoBackfill);
                cluster.StartDrain(7);
                break;
            default:
                cluster.SetFlag(Enum.Parse<OsdMapFlags>(state));
                break;
        }

        return cluster;
    }
}
