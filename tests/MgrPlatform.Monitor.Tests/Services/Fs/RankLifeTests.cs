using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

/// <summary>Ceph's rules for ranks and their health checks. Each test starts with one active MDS and no standby.</summary>
public sealed class RankLifeTests : MdsScenario
{
    private const ulong First = 11;
    private const ulong Second = 12;
    private const ulong Third = 13;

    public RankLifeTests()
    {
        Boot(First, "m");
        MakeFilesystem();
        Beacon(First, MdsState.Active);
    }

    private IReadOnlyDictionary<string, HealthCheck> Checks => Leader.Service<FsMapService>().HealthChecks;

    [Theory]
    [InlineData(MdsState.Standby, "")]
    [InlineData(MdsState.StandbyReplay, "Damaged")]
    [InlineData(MdsState.Creating, "Active Damaged")]
    [InlineData(MdsState.Starting, "Active Damaged")]
    [InlineData(MdsState.Replay, "Resolve Reconnect Damaged")]
    [InlineData(MdsState.Resolve, "Reconnect Damaged")]
    [InlineData(MdsState.Reconnect, "Rejoin Damaged")]
    [InlineData(MdsState.Rejoin, "Stopped ClientReplay Active Damaged")]
    [InlineData(MdsState.ClientReplay, "Active Damaged")]
    [InlineData(MdsState.Active, "Stopping Damaged")]
    [InlineData(MdsState.Stopping, "Stopped Damaged")]
    public void An_MDS_may_request_the_states_that_Ceph_allows(MdsState state, string allowed)
    {
        var valid = Enum.GetValues<MdsState>().Where(wanted => wanted != state && MdsRequests.IsValidTransition(state, wanted));

        Assert.Equal(allowed, string.Join(' ', valid.Order()));
    }

    [Fact]
    public void The_successor_of_a_stopping_MDS_can_stop_the_rank_from_rejoin()
    {
        Boot(Second, "n");
        Set("down", "true");
        Pass(1);
        Fail("m");
        Pass(1);
        Beacon(Second, MdsState.Reconnect);
        Beacon(Second, MdsState.Rejoin);

        var reply = Beacon(Second, MdsState.Stopped);

        Assert.Empty(Fs.In);
        Assert.Equal([0], Fs.Stopped);
        Assert.Equal(uint.MaxValue, Assert.IsType<MMDSMap>(Assert.Single(reply)).Map.Epoch);
        Assert.Null(Leader.Service<FsMapService>().FindMetadata(Second));
    }

    [Fact]
    public void An_invalid_request_removes_and_blocklists_the_MDS()
    {
        Assert.IsType<MMDSMap>(Assert.Single(Beacon(First, MdsState.Replay)));

        Assert.Equal([0], Fs.Failed);
        Assert.Single(Leader.Service<OsdMapService>().Map.Daemons.Blocklist);
    }

    [Fact]
    public void A_request_that_is_based_on_an_older_map_is_only_acknowledged()
    {
        SeenEpoch = Map.Epoch;
        Set("down", "true");
        Pass(1);

        Assert.IsType<MMDSBeacon>(Assert.Single(Beacon(First, MdsState.Active)));
        Assert.Equal(MdsState.Stopping, Fs.Daemons[First].State);
    }

    [Fact]
    public void A_request_is_not_judged_by_a_state_that_is_only_pending()
    {
        Set("down", "true");
        Leader.Service<FsMapService>().Tick();

        Beacon(First, MdsState.Active, null, new MdsHealthMetric(1, HealthSeverity.Warning, "behind", MdsHealthMetric.NoMetadata));

        Assert.Equal(MdsState.Stopping, Fs.Daemons[First].State);
    }

    [Theory]
    [InlineData(MdsState.Absent)]
    [InlineData(MdsState.Damaged)]
    public void A_rank_that_fails_while_starting_is_started_again(MdsState lastRequest)
    {
        RewriteFs(static map => map with { MaxMds = 2, Stopped = [1] });
        Boot(Second, "n");
        Boot(Third, "o");
        Pass(1);

        Beacon(Second, lastRequest);
        Assert.Equal([0], Fs.In);
        Leader.Command("mds repaired", ("role", "1"));
        Pass(1);

        Assert.Equal((1, MdsState.Starting), (Fs.Daemons[Third].Rank, Fs.Daemons[Third].State));
    }

    [Fact]
    public void A_rank_that_an_earlier_release_lost_is_started_again()
    {
        RewriteFs(static map => map with { MaxMds = 2, In = [0, 1], Stopped = [1] });
        Boot(Second, "n");

        Pass(1);

        Assert.Equal(MdsState.Starting, Fs.Daemons[Fs.Up[1]].State);
    }

    [Fact]
    public void A_lost_rank_below_another_is_started_without_a_gap()
    {
        RewriteFs(static map => map with { MaxMds = 3, In = [0, 1, 2], Stopped = [1], Failed = [2] });
        Boot(Second, "n");

        Pass(1);

        Assert.Equal([0, 1, 2], Fs.In);
        Assert.Equal(MdsState.Starting, Fs.Daemons[Fs.Up[1]].State);
    }

    [Fact]
    public void An_MDS_that_waits_in_resolve_for_a_lost_rank_is_replaced()
    {
        RewriteFs(static map => map with { In = [0, 1], Stopped = [1] });
        Rewrite(static map => map.ChangeMds(First, static info => info with { State = MdsState.Resolve }));
        Boot(Second, "n");

        Pass(1);

        Assert.Equal([0], Fs.In);
        Assert.Equal(MdsState.Replay, Fs.Daemons[Second].State);
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    public void The_loss_of_the_last_standby_raises_a_warning_unless_none_is_wanted(int stored, bool warns)
    {
        RewriteFs(map => map with { StandbyCountWanted = stored });
        Pass(1);
        Assert.Empty(Checks);
        Boot(Second, "n");
        Pass(1);

        Fail("n");

        Assert.Equal(warns, Checks.ContainsKey("MDS_INSUFFICIENT_STANDBY"));
    }

    [Fact]
    public void A_standby_that_asks_for_the_file_system_replaces_an_MDS_that_does_not()
    {
        JoinFilesystem = "cephfs";
        Boot(Second, "n");

        Pass(1);

        Assert.Equal(Second, Fs.Up[0]);
        Assert.Single(Leader.Service<OsdMapService>().Map.Daemons.Blocklist);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("1:0")]
    [InlineData("cephfs:0")]
    public void A_failed_rank_is_reported_only_while_no_standby_can_take_it(string role)
    {
        Fail(role);
        Assert.Contains("FS_WITH_FAILED_MDS", Checks);

        Boot(Second, "n");

        Assert.DoesNotContain("FS_WITH_FAILED_MDS", Checks);
    }

    [Fact]
    public void Inline_data_and_old_snapshots_are_reported()
    {
        RewriteFs(static map => map with { MaxMds = 2, InlineDataEnabled = true, Flags = MdsMapFlags.AllowSnaps, EverAllowedFeatures = 2 });

        Set("max_mds", "2");

        Assert.Equal(["FS_INLINE_DATA_DEPRECATED", "MDS_UP_LESS_THAN_MAX", "MULTIMDS_WITH_OLDSNAPS"], Checks.Keys);
        Assert.Equal(-22, Leader.Command("fs set", ("fs_name", "cephfs"), ("var", "max_mds"), ("val", "3")).Code);

        (string, object)[] converted = [("fs_name", "cephfs"), ("var", "allow_multimds_snaps"), ("val", "true")];
        Assert.Equal(-1, Leader.Command("fs set", converted).Code);
        Leader.Command("fs set", [.. converted, ("confirm", "--yes-i-am-really-a-mds")]);
        Assert.DoesNotContain("MULTIMDS_WITH_OLDSNAPS", Checks);
    }

    [Fact]
    public void A_warning_about_a_client_includes_its_ID()
    {
        var metadata = new OrderedDictionary<string, string> { ["client_id"] = "4305" };

        Beacon(First, MdsState.Active, null, new MdsHealthMetric(3, HealthSeverity.Warning, "late", metadata));

        Assert.Equal(["mds.m(mds.0): late client_id: 4305"], Checks["MDS_CLIENT_LATE_RELEASE"].Detail);
    }

    private void Fail(string who) => Leader.Command("mds fail", ("role_or_gid", who));

    private void RewriteFs(Func<MdsMap, MdsMap> change) => Rewrite(map => map.ChangeFilesystem(1, change));
}
