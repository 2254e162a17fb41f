using MgrPlatform.Contract;
using MgrPlatform.Placement.Guards;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.Placement.Guards.GateDecision;

namespace MgrPlatform.Placement.Tests;

/// <summary>The two waits of <c>mgrp guard</c>.</summary>
[Trait("tier", "slow")]
public sealed class ChangeGateTests
{
    private readonly SampledCluster _cluster = new();
    private ChangeGate _gate = null!;
    private ChangeTracker _tracker = null!;
    private TimeSpan _now;

    [Fact]
    public void Every_OSD_must_report_twice_to_the_same_manager()
    {
        Guard("reboot h0");
        Assert.IsType<Wait>(Poll(2));
        _cluster.ManagerGid = 2;
        Assert.IsType<Wait>(Poll(2));
        Assert.IsType<Proceed>(Poll(1));
    }

    [Fact]
    public void Nothing_passes_without_a_manager()
    {
        Guard("osd set noout");
        _cluster.ManagerGid = 0;
        AssertWaits("a manager");
    }

    [Fact]
    public void A_dead_OSD_blocks_a_reboot_from_its_last_report_until_it_has_recovered()
    {
        Guard("reboot h0");
        Poll(2);
        _cluster.Silent.Add(3);
        AssertWaits("a report from osd.3");
        _cluster.SetState(3, OsdState.Exists);
        AssertWaits("peer and report");
        _cluster.ReportPgs();
        AssertWaits("osd.3 to start");
        _cluster.Silent.Clear();
        _cluster.Boot(3);
        AssertWaits("peer and report");
        _cluster.ReportRecovery(3);
        AssertWaits("the recovery of");
        _cluster.ReportPgs();
        Assert.IsType<Proceed>(Poll(1));
    }

    [Theory]
    [InlineData("remove osd.3")]
    [InlineData("stop osd.3")]
    [InlineData("osd safe-to-destroy 3")]
    public void Clean_reports_from_before_a_drain_do_not_end_the_wait_for_it(string change)
    {
        var earlier = _cluster.Map;
        _cluster.MarkOut(3);
        Guard(change);
        AssertWaits("peer and report");
        _cluster.ReportBackfill(earlier);
        AssertWaits("the backfill of");
        _cluster.FinishBackfill();
        Assert.IsType<Proceed>(Poll(1));
    }

    [Fact]
    public void Backfill_elsewhere_does_not_delay_a_reboot()
    {
        var earlier = _cluster.Map;
        _cluster.MarkOut(3);
        _cluster.ReportBackfill(earlier);
        Approve("reboot h0");
    }

    [Fact]
    public void Recovery_is_awaited_although_the_change_is_not_unsafe_and_a_flag_that_holds_it_is_named()
    {
        _cluster.Commit(_cluster.Map.Client with { Flags = _cluster.Map.Client.Flags | OsdMapFlags.NoRecover });
        _cluster.ReportRecovery(0);
        Guard("reboot h0");
        AssertWaits("restricted by norecover");
    }

    [Theory]
    [InlineData(OsdMapFlags.NoUp, "noup")]
    [InlineData(OsdMapFlags.NoDown, "nodown")]
    [InlineData(OsdMapFlags.NoRecover, "norecover")]
    public void A_reboot_waits_while_a_flag_would_keep_it_from_finishing(OsdMapFlags flag, string name)
    {
        _cluster.Commit(_cluster.Map.Client with { Flags = _cluster.Map.Client.Flags | flag });
        Guard("reboot h0");
        AssertWaits($"{name} to be unset");
        _cluster.Commit(_cluster.Map.Client with { Flags = _cluster.Map.Client.Flags & ~flag });
        Assert.IsType<Proceed>(Poll(3));
    }

    [Fact]
    public void A_monitor_stops_only_after_another_one_has_returned()
    {
        _cluster.Quorum = "0, 1";
        Guard("reboot a");
        AssertWaits("mon.c to return");
        Assert.True(_gate.AffectsMonitors);
        _cluster.Quorum = "0, 1, 2";
        Assert.IsType<Proceed>(Poll(3));
    }

    [Theory]
    [InlineData("reboot nowhere", 1, "no host")]
    [InlineData("apt upgrade", 1, "cannot be assessed")]
    [InlineData("status", 1, "not a change")]
    [InlineData("remove osd.3", 1, "ceph osd out 3")]
    [InlineData("osd pause", 1, "waiting cannot")]
    [InlineData("stop h0 h1", 3, "waiting cannot")]
    [InlineData("stop mon.a mon.b", 3, "waiting cannot")]
    [InlineData("osd purge 3", 3, "waiting cannot")]
    public void A_change_is_refused_if_waiting_does_not_help(string change, int samples, string cause)
    {
        Guard(change);
        Assert.Contains(cause, Assert.IsType<Refuse>(Poll(samples)).Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_reboot_ends_when_new_processes_have_recovered()
    {
        Approve("reboot h0");
        Assert.Equal("osd.0, osd.1 and osd.2 to restart", FindMissing());
        _cluster.Boot(0);
        _cluster.Boot(1);
        _cluster.Boot(2, isNewProcess: false);
        Assert.Equal("osd.2 to restart", FindMissing());
        _cluster.Boot(2);
        Assert.Equal("the PGs to peer and report", FindMissing());
        _cluster.ReportRecovery(2);
        Assert.StartsWith("the recovery of", FindMissing(), StringComparison.Ordinal);
        _cluster.ReportPgs();
        Assert.Null(FindMissing());
    }

    [Fact]
    public void An_election_alone_does_not_prove_the_reboot_of_a_monitor()
    {
        Approve("reboot a");
        _cluster.ElectionEpoch += 2;
        Assert.Equal("mon.a to restart", FindMissing());
        _cluster.FailedProbes["mon.a"] = 1;
        _cluster.Quorum = "1, 2";
        Assert.Equal("mon.a to start", FindMissing());
        _cluster.Quorum = "0, 1, 2";
        Assert.Null(FindMissing());
    }

    [Fact]
    public void A_restarted_manager_and_MDS_have_new_IDs()
    {
        Approve("restart mgr.x mds.m");
        Assert.Equal("mgr.x and mds.m to restart", FindMissing());
        _cluster.ManagerGid++;
        _cluster.Mds = _cluster.Mds with { Gid = 11, State = MdsState.Replay };
        Assert.Equal("the file systems to recover", FindMissing());
        _cluster.Mds = _cluster.Mds with { State = MdsState.Active };
        Assert.Null(FindMissing());
    }

    [Fact]
    public void A_Ceph_command_ends_when_the_map_has_it_and_the_PGs_have_peered()
    {
        var earlier = _cluster.Map;
        Approve("osd out 3");
        Assert.False(_tracker.StopsDaemons);
        Assert.Equal("the OSD map to show the change of osd.3 (reweight)", FindMissing());
        _cluster.MarkOut(3);
        Assert.Equal("the PGs to peer and report", FindMissing());
        _cluster.ReportBackfill(earlier);
        Assert.Null(FindMissing());
    }

    [Fact]
    public void The_drain_of_a_tool_starts_at_once_and_ends_with_the_removal()
    {
        Approve("orch osd rm 3 --replace");
        _cluster.MarkOut(3);
        _cluster.ReportPgs();
        Assert.Equal("osd.3 to be removed", FindMissing());
        _cluster.SetState(3, OsdState.Exists | OsdState.Destroyed);
        Assert.Null(FindMissing());
    }

    [Fact]
    public void A_forced_destroy_waits_for_missing_copies_but_not_for_other_backfill()
    {
        const string Forced = "ceph osd destroy 3 --yes-i-really-mean-it";
        _cluster.SetState(3, OsdState.Exists);
        _cluster.ReportPgs();
        Guard("osd destroy 3", Forced);
        AssertWaits("osd.3 to start or to be marked out");
        _cluster.MarkOut(3);
        _cluster.ReportRecovery(4);
        AssertWaits("the recovery of");
        _cluster.StartDrain(7);
        Assert.IsType<Proceed>(Poll(3));

        Guard("osd destroy 3", "ceph osd destroy 3");
        AssertWaits("the backfill of");
    }

    [Fact]
    public void Only_a_drain_that_never_ends_gets_the_advice_to_cancel_it()
    {
        const string Advice = "To cancel the drain, run 'ceph osd in 3'.";
        _cluster.StartDrain(3);
        Guard("remove osd.3");
        Assert.DoesNotContain(Advice, Poll(3).Reasons);
        _cluster.SetFlag(OsdMapFlags.NoBackfill);
        Assert.Contains(Advice, Assert.IsType<Wait>(Poll(3)).Reasons);
    }

    [Theory]
    [InlineData("remove osd.3")]
    [InlineData("osd safe-to-destroy 3")]
    public void A_drain_that_runs_out_of_space_gets_the_advice_to_cancel_it(string change)
    {
        var earlier = _cluster.Map;
        _cluster.MarkOut(3);
        _cluster.ReportBackfill(earlier, PgState.BackfillTooFull);
        Guard(change);
        Assert.Contains("To cancel the drain, run 'ceph osd in 3'.", Poll(3).Reasons);
    }

    [Fact]
    public void An_OSD_that_restarted_before_the_reboot_must_report_after_it()
    {
        Approve("reboot osd.0");
        Assert.True(_tracker.HasReboot);
        _cluster.Boot(0);
        _cluster.ReportPgs();
        Assert.Null(FindMissing());

        _cluster.Silent.Add(0);
        _tracker.RequireNewReports();
        Assert.All(Enumerable.Range(0, 4), _ => Assert.Equal("new reports from all OSDs", FindMissing()));
        _cluster.Silent.Clear();
        Assert.NotNull(FindMissing());
        Assert.Null(FindMissing());
    }

    private void Guard(string change, string command = "") => _gate = new ChangeGate(new AssessmentRequest(change), command.Split(' '));

    private void Approve(string change)
    {
        Guard(change);
        _tracker = Assert.IsType<Proceed>(Poll(3)).Tracker;
    }

    private string? FindMissing() => _tracker.FindMissing(_cluster.Sample(), TestContext.Current.CancellationToken);

    private void AssertWaits(string subject) => Assert.Contains(subject, Assert.IsType<Wait>(Poll(6)).Subject, StringComparison.Ordinal);

    /// <summary>Stops at the first decision other than a wait.</summary>
    private GateDecision Poll(int samples)
    {
        _now += TimeSpan.FromSeconds(5);
        var decision = _gate.Next(_cluster.Sample(), _now, TestContext.Current.CancellationToken);
        return decision is Wait && samples > 1 ? Poll(samples - 1) : decision;
    }
}
