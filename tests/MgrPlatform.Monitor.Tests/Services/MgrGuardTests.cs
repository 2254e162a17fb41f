using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Monitor.Tests.Services;

/// <summary>The conditions for a manager failover. The managers connect to mon.b, which leads after an election.</summary>
public sealed class MgrGuardTests
{
    private const ulong First = 5001;
    private const ulong Second = 5002;
    private const ulong Third = 5003;

    private readonly TestQuorum _cluster = new TestQuorum(3).Start();

    private MgrService Service => _cluster.Leader.Service<MgrService>();

    private IReadOnlyDictionary<string, HealthMute> Mutes => _cluster.Leader.Service<HealthService>().Mutes;

    [Fact]
    public void A_new_leader_gives_the_active_manager_the_whole_grace_period()
    {
        Start(First);
        Pass(25);
        Elect();

        Pass(25);
        Assert.Equal(First, Service.Map.ActiveGid);

        Pass(10);
        Assert.Equal(0UL, Service.Map.ActiveGid);
    }

    [Theory]
    [InlineData("b")]
    [InlineData("c")]
    public void A_session_from_before_the_election_keeps_the_manager_active(string monitor)
    {
        var older = Start(First, monitor);
        Start(Second, monitor);
        Elect();

        Start(First).Close();
        Pass(3);
        Assert.Equal(First, Service.Map.ActiveGid);

        older.Close();
        Pass(3);
        Assert.Equal(Second, Service.Map.ActiveGid);
    }

    [Fact]
    public void Changing_leaders_replace_a_silent_manager_and_keep_one_that_sends_beacons()
    {
        Start(First, "c");
        var standby = Start(Second, "c");

        for (var round = 0; round < 6; round++)
        {
            Elect();
            SendBeacons();
            _cluster.Restart("a");
            SendBeacons();
        }

        Assert.Equal(Second, Service.Map.ActiveGid);

        void SendBeacons()
        {
            for (var beacon = 0; beacon < 4; beacon++)
            {
                standby.Send(Beacon(Second));
                Pass(2);
            }
        }
    }

    [Fact]
    public void A_closed_session_causes_a_failover_only_to_a_connected_standby()
    {
        var active = Start(First);
        Start(Second).Close();

        active.Close();
        Pass(3);
        Assert.Equal(First, Service.Map.ActiveGid);

        Start(Third);
        Pass(3);
        Assert.Equal(Third, Service.Map.ActiveGid);
    }

    [Fact]
    public void An_election_neither_clears_MGR_DOWN_nor_lowers_its_severity()
    {
        var manager = Start(First);
        for (var i = 0; i < 7; i++)
        {
            Pass(10);
            manager.Send(Beacon(First));
        }

        Assert.Equal(HealthSeverity.Error, Service.HealthChecks["MGR_DOWN"].Severity);
        Elect();
        Pass(3);

        Assert.Equal(HealthSeverity.Error, Service.HealthChecks["MGR_DOWN"].Severity);
    }

    [Fact]
    public void A_report_from_a_replaced_manager_is_ignored()
    {
        var former = Start(First);
        var successor = Start(Second);
        _cluster.Connect("a").Type("mgr fail");
        var statistics = _cluster.Leader.Service<MgrStatService>();
        var version = statistics.LastCommitted;

        former.Send(new MMonMgrReport { Gid = First });
        Pass(1);
        Assert.Equal(version, statistics.LastCommitted);

        successor.Send(new MMonMgrReport { Gid = Second });
        Pass(1);
        Assert.Equal(version + 1, statistics.LastCommitted);
    }

    [Fact]
    public void A_mute_survives_the_incomplete_reports_of_a_new_manager()
    {
        var successor = FailOverWithMute(count: 3);

        Report(successor, count: 0);
        Elect();
        Pass(3);
        Report(successor, count: 1);
        Report(successor, count: 3);
        Assert.Equal(3, Assert.Single(Mutes).Value.Count);

        Report(successor, count: 4);
        Assert.Empty(Mutes);
    }

    [Fact]
    public void A_mute_is_cleared_if_the_new_manager_does_not_raise_its_check()
    {
        var successor = FailOverWithMute(count: 3);

        Report(successor, count: 0);
        for (var i = 0; i < 6; i++)
        {
            Assert.Single(Mutes);
            successor.Send(Beacon(Second));
            Pass(20);
        }

        Assert.Empty(Mutes);
    }

    [Fact]
    public void A_manager_that_returns_in_the_epoch_of_its_removal_keeps_its_metadata()
    {
        var leader = new LoneLeader(static monitor => [new MgrService(monitor)], TestQuorum.Fsid);
        var session = leader.Connect($"mgr.m{First}");
        leader.Send(session, Beacon(First));

        leader.Command("mgr fail", commit: false);
        leader.Send(session, Beacon(First));

        Assert.Equal("vm", leader.Service<MgrService>().Metadata($"m{First}")["hostname"]);
    }

    private static MMgrBeacon Beacon(ulong gid) => new()
    {
        Fsid = TestQuorum.Fsid, Name = $"m{gid}", Gid = gid, Metadata = new Dictionary<string, string> { ["hostname"] = "vm" },
    };

    private TestClient Start(ulong gid, string monitor = "b")
    {
        var manager = _cluster.Connect(monitor, $"mgr.m{gid}", "allow profile mgr", gid);
        manager.Send(Beacon(gid));
        Pass(1);
        return manager;
    }

    private TestClient FailOverWithMute(int count)
    {
        Report(Start(First), count);
        _cluster.Connect("a").Type("health mute RECENT_CRASH");
        var successor = Start(Second);
        _cluster.Connect("a").Type("mgr fail");
        return successor;
    }

    private void Report(TestClient manager, int count)
    {
        var checks = new SortedDictionary<string, HealthCheck> { ["RECENT_CRASH"] = new(HealthSeverity.Warning, "crashes", [], count) };
        manager.Send(new MMonMgrReport { HealthChecks = count == 0 ? HealthCheckMap.Empty : new HealthCheckMap(checks) });
        Pass(3);
    }

    private void Elect()
    {
        _cluster.Kill("a");
        _cluster.Until(() => _cluster.Monitors["b"].Context.IsWriteable);
    }

    private void Pass(int seconds) => _cluster.Pass(TimeSpan.FromSeconds(seconds));
}
