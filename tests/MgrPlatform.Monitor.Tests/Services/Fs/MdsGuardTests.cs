using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

/// <summary>The conditions for replacing an MDS, stopping a rank and clearing a warning. Each test starts with one rank.</summary>
public sealed class MdsGuardTests : MdsScenario
{
    private const ulong Active = 11;
    private const ulong Second = 12;
    private const ulong Third = 13;
    private const string Oversized = "MDS_CACHE_OVERSIZED";

    private static readonly MdsHealthMetric LargeCache = new(11, HealthSeverity.Warning, "too large", MdsHealthMetric.NoMetadata);

    public MdsGuardTests()
    {
        Boot(Active, "m");
        MakeFilesystem();
        Beacon(Active, MdsState.Active);
        Boot(Second, "n");
        Pass(1, Active, Second);
    }

    private FsMapService Service => Leader.Service<FsMapService>();

    private OsdMapService Osds => Leader.Service<OsdMapService>();

    [Fact]
    public void A_warning_whose_cause_ended_during_an_election_is_cleared_by_the_next_beacon()
    {
        Beacon(Active, MdsState.Active, null, LargeCache);
        Elect();
        Assert.Contains(Oversized, Service.HealthChecks);

        Beacon(Active, MdsState.Active);

        Assert.DoesNotContain(Oversized, Service.HealthChecks);
    }

    [Fact]
    public void A_warning_stays_after_an_election_until_its_own_daemon_reports()
    {
        AddRank();
        Beacon(Active, MdsState.Active, null, LargeCache);
        Beacon(Second, MdsState.Active, null, LargeCache);
        Elect();

        Beacon(Second, MdsState.Active);

        Assert.Equal(["mds.m(mds.0): too large"], Service.HealthChecks[Oversized].Detail);
    }

    [Fact]
    public void No_daemon_is_removed_while_no_beacon_arrives()
    {
        Pass(5, Second);
        Pass(60);

        Assert.Equal(Active, Fs.Up[0]);
        Assert.False(Map.Standbys[Second].LaggySince.IsZero);
        Assert.Empty(Osds.Map.Daemons.Blocklist);

        Pass(2, Second);
        Assert.Equal(Second, Fs.Up[0]);
    }

    [Fact]
    public void A_new_leader_waits_for_the_whole_of_the_longer_grace_period()
    {
        Pass(10, Second);
        Elect();

        AssertReplacedAfterAMinute();
    }

    [Fact]
    public void Repeated_elections_do_not_keep_a_silent_daemon_from_being_replaced()
    {
        var seconds = 0;
        for (; seconds < 100 && Fs.Up[0] == Active; seconds += 5)
        {
            Elect();
            Pass(5, Second);
        }

        Assert.Equal(Second, Fs.Up[0]);
        Assert.InRange(seconds, 60, 80);
    }

    [Fact]
    public void The_longer_grace_period_applies_while_a_monitor_is_down()
    {
        Leader.Context.MonMap = Leader.Context.MonMap with { Ranks = ["a", "b", "c"] };
        Leader.Context.Quorum = [0, 1];

        AssertReplacedAfterAMinute();
    }

    [Fact]
    public void One_standby_replaces_only_one_of_two_silent_ranks()
    {
        AddRank();
        Boot(Third, "o");
        Pass(1, Active, Second, Third);

        Pass(20, Third);

        Assert.Equal([Third, Second], Fs.Up.Values);
        Assert.Single(Osds.Map.Daemons.Blocklist);
    }

    [Fact]
    public void A_rank_is_not_replaced_in_a_file_system_that_is_not_joinable()
    {
        Set("joinable", "false");

        Pass(20, Second);

        Assert.Equal(Active, Fs.Up[0]);
    }

    [Fact]
    public void A_rank_is_not_replaced_until_its_daemon_can_be_blocklisted()
    {
        Osds.EndLeading();
        Pass(20, Second);
        Assert.Equal(Active, Fs.Up[0]);

        Osds.BeginLeading();
        Pass(1, Second);
        Assert.Equal((Second, Osds.Map.Epoch), (Fs.Up[0], Fs.LastFailureOsdEpoch));
    }

    [Fact]
    public void A_frozen_daemon_from_a_converted_store_is_not_replaced()
    {
        Rewrite(static map => map.ChangeMds(Active, static info => info with { Flags = 1 }));

        Pass(20, Second);

        Assert.Equal(Active, Fs.Up[0]);
    }

    [Fact]
    public void A_rank_that_was_not_asked_to_stop_stays_in_the_file_system()
    {
        Beacon(Active, MdsState.Stopped, null, LargeCache);

        Assert.Equal([0], Fs.In);
    }

    [Fact]
    public void A_rank_is_not_stopped_in_the_epoch_in_which_it_becomes_active()
    {
        Set("max_mds", "2");
        Pass(1);
        Set("max_mds", "1");

        BeaconWithoutCommit(Second, MdsState.Active, sequence: 100);
        Pass(1);
        Assert.Equal(MdsState.Active, Fs.Daemons[Second].State);

        Pass(1);
        Assert.Equal(MdsState.Stopping, Fs.Daemons[Second].State);
    }

    [Fact]
    public void An_older_beacon_does_not_undo_a_pending_state()
    {
        Pass(20, Second);

        BeaconWithoutCommit(Second, MdsState.Reconnect, sequence: 101);
        BeaconWithoutCommit(Second, MdsState.Resolve, sequence: 100);
        Leader.Commit();

        Assert.Equal(MdsState.Reconnect, Fs.Daemons[Second].State);
    }

    [Fact]
    public void Pending_export_targets_can_be_taken_back()
    {
        Leader.Send(Sessions[Active], commit: false, new MMDSLoadTargets(0, Active, [1]));
        Leader.Send(Sessions[Active], commit: false, new MMDSLoadTargets(0, Active, []));
        Leader.Commit();

        Assert.Empty(Fs.Daemons[Active].ExportTargets);
    }

    [Theory]
    [InlineData("m")]
    [InlineData("11")]
    [InlineData("cephfs:0")]
    public void Ok_to_stop_does_not_count_on_a_laggy_standby(string who)
    {
        Assert.Equal(0, Leader.Command("mds ok-to-stop", ("ids", new[] { who })).Code);

        Pass(20);

        Assert.Equal(-Errno.Busy, Leader.Command("mds ok-to-stop", ("ids", new[] { who })).Code);
    }

    private void AssertReplacedAfterAMinute()
    {
        Pass(58, Second);
        Assert.Equal(Active, Fs.Up[0]);

        Pass(4, Second);
        Assert.Equal(Second, Fs.Up[0]);
    }

    private void AddRank()
    {
        Set("max_mds", "2");
        Pass(1);
        Beacon(Second, MdsState.Active);
    }

    private void Elect()
    {
        Service.EndLeading();
        Service.OnRestart();
        Leader.Context.QuorumSince = Leader.Context.Elapsed;
        Service.BeginLeading();
    }

    private void BeaconWithoutCommit(ulong gid, MdsState state, ulong sequence) => Leader.Send(
        Sessions[gid],
        commit: false,
        new MMDSBeacon { PaxosVersion = Map.Epoch, Fsid = LoneLeader.Fsid, GlobalId = gid, State = state, Sequence = sequence });
}
