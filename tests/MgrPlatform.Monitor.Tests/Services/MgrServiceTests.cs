using System.Net;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services;

public sealed class MgrServiceTests
{
    private const ulong First = 5001;
    private const ulong Second = 5002;

    [Fact]
    public void The_first_manager_becomes_active_and_the_next_one_stands_by()
    {
        var cluster = new TestQuorum(1).Start();
        Beat(cluster, Connect(cluster, "a", "x", First), "x", First);
        Beat(cluster, Connect(cluster, "a", "y", Second), "y", Second);

        var map = cluster.Leader.Service<MgrService>().Map;
        Assert.Equal(("x", First, false), (map.ActiveName, map.ActiveGid, map.Available));
        Assert.Empty(map.ActiveAddresses.Addresses);
        Assert.Equal([Second], map.Standbys.Keys);
    }

    [Fact]
    public void A_changed_type_of_a_module_option_is_stored_and_an_unchanged_one_makes_no_map()
    {
        var cluster = new TestQuorum(1).Start();
        var (manager, admin) = (Connect(cluster, "a", "x", First), cluster.Connect("a"));
        Declare(MgrOptionType.Integer);
        Declare(MgrOptionType.Integer);
        var epoch = cluster.Leader.Service<MgrService>().Map.Epoch;
        Declare(MgrOptionType.Integer);
        Assert.Equal(epoch, cluster.Leader.Service<MgrService>().Map.Epoch);
        Assert.Equal(-Errno.Invalid, Set());

        Declare(MgrOptionType.Text);

        Assert.Equal(0, Set());

        int Set() => admin.Run("config set", "who", "mgr", "name", "mgr/hello/keep", "value", "365d").Code;

        void Declare(MgrOptionType type)
        {
            var options = new Dictionary<string, MgrModuleOption> { ["keep"] = new() { Name = "keep", Type = type } };
            Beat(cluster, manager, "x", First, isAvailable: true, module: new MgrModule("hello", true, "", options));
        }
    }

    [Fact]
    public void Health_warns_of_no_active_manager_only_once_a_new_cluster_has_OSDs()
    {
        var cluster = new TestQuorum(1, KeyType.Aes, new MonitorOptions { ManagerMkfsGrace = TimeSpan.FromSeconds(3) }).Start();
        var admin = cluster.Connect("a");
        cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal("HEALTH_OK\n", admin.Run("health").Output);

        admin.Run("osd new", "uuid", "3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0aa");
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Equal("HEALTH_WARN no active mgr\n", admin.Run("health").Output);
    }

    [Fact]
    public void An_active_manager_that_never_becomes_available_is_reported()
    {
        var options = new MonitorOptions { ManagerBeaconGrace = TimeSpan.FromSeconds(5) };
        var cluster = new TestQuorum(1, KeyType.Aes, options).Start();
        var manager = Connect(cluster, "a", "x", First);
        for (var second = 0; second < 8; second++)
        {
            Beat(cluster, manager, "x", First);
            cluster.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.Equal("HEALTH_WARN no active mgr\n", cluster.Connect("a").Run("health").Output);

        Beat(cluster, manager, "x", First, isAvailable: true);
        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal("HEALTH_OK\n", cluster.Connect("a").Run("health").Output);
    }

    [Fact]
    public void Commands_of_an_available_manager_are_listed_with_the_monitor_commands()
    {
        var cluster = new TestQuorum(3).Start();
        var manager = Connect(cluster, "a", "x", First);
        Beat(cluster, manager, "x", First);

        Beat(
            cluster,
            manager,
            "x",
            First,
            isAvailable: true,
            commands: [new MonCommand(
                "fs status -- name=fs,type=CephString,req=false", "show", "mgr", "r", MonCommand.Everywhere, MonCommandFlags.None)]);

        Assert.True(cluster.Leader.Service<MgrService>().Map.Available);
        cluster.Until(() => cluster.Monitors["c"].Context.IsReadable && cluster.Monitors["c"].Service<MgrService>().Map.Available);
        Assert.Contains(
            """{"sig":["fs","status",{"name":"fs","req":"false","type":"CephString"}],"help":"show","module":"mgr","perm":"r","flags":8}""",
            cluster.Connect("c").Run("get_command_descriptions").Output, StringComparison.Ordinal);
        Assert.Contains(
            """{"name":"fs","type":"CephString","req":false,"positional":false}""",
            cluster.Connect("c", features: Features.Reef).Run("get_command_descriptions").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_command_table_is_accepted_once_from_any_beacon_of_the_active_manager()
    {
        var cluster = new TestQuorum(3).Start();
        var manager = Connect(cluster, "a", "x", First);
        Beat(cluster, manager, "x", First);
        Beat(cluster, manager, "x", First, isAvailable: true, commands: [Command("fs status")]);

        Beat(cluster, manager, "x", First, isAvailable: true, commands: [Command("fs status"), Command("hello")]);

        var service = cluster.Leader.Service<MgrService>();
        Assert.Equal(["fs status", "hello"], service.ManagerCommands.Select(static command => command.Signature));
        Assert.True(service.Map.Available);
        var epoch = service.Map.Epoch;
        Beat(cluster, manager, "x", First, isAvailable: true, commands: [Command("fs status"), Command("hello")]);
        Beat(cluster, manager, "x", First, isAvailable: true);
        Assert.Equal(epoch, service.Map.Epoch);
        Assert.Equal(2, service.ManagerCommands.Count);
    }

    [Fact]
    public void Monitor_metadata_advertises_live_command_table_updates() =>
        // The manager's project has its own copy of this key.
        Assert.Equal("term", MonitorMetadata.OfThisHost(EntityAddressVector.Empty, [])["mgrp_fencing"]);

    [Fact]
    public void The_command_table_of_a_standby_is_ignored()
    {
        var cluster = new TestQuorum(1).Start();
        Beat(cluster, Connect(cluster, "a", "x", First), "x", First);

        Beat(cluster, Connect(cluster, "a", "y", Second), "y", Second, commands: [Command("hello")]);

        Assert.Equal("pg stat", cluster.Leader.Service<MgrService>().ManagerCommands[0].Signature); // What every manager answers, no more.
        Assert.DoesNotContain(cluster.Leader.Service<MgrService>().ManagerCommands, static command => command.Signature == "hello");
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public void An_active_manager_is_replaced_one_second_after_its_session_closes(string monitor)
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static one => one.Context.IsReadable));
        var active = Connect(cluster, monitor, "x", First);
        Beat(cluster, active, "x", First);
        Beat(cluster, active, "x", First, isAvailable: true);
        var standby = Connect(cluster, "b", "y", Second);
        Beat(cluster, standby, "y", Second);

        active.Close();
        cluster.Pass(TimeSpan.FromSeconds(0.9));
        Assert.Equal("x", cluster.Leader.Service<MgrService>().Map.ActiveName);
        cluster.Pass(TimeSpan.FromSeconds(0.3));

        var map = cluster.Leader.Service<MgrService>().Map;
        Assert.Equal(("y", false), (map.ActiveName, map.Available));
        Assert.Empty(map.Standbys);
        var epoch = map.LastFailureOsdEpoch;
        Assert.True(epoch > 0, "the failed manager is not locked out");
        Assert.Contains(
            cluster.Leader.Service<MgrPlatform.Monitor.Services.Osd.OsdMapService>().Map.Daemons.Blocklist.Keys,
            static address => address.Nonce == 77);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Module_clients_are_blocklisted_with_their_manager_even_if_it_was_not_yet_available(bool isAvailable)
    {
        var cluster = new TestQuorum(1).Start();
        var client = new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, 4711, new IPEndPoint(IPAddress.Loopback, 0))]);
        var manager = Connect(cluster, "a", "x", First);
        Beat(cluster, manager, "x", First);
        Beat(cluster, manager, "x", First, isAvailable, client: client);

        cluster.Connect("a").Run("mgr fail", "who", "x");
        cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Contains(
            cluster.Leader.Service<MgrPlatform.Monitor.Services.Osd.OsdMapService>().Map.Daemons.Blocklist.Keys,
            static address => address.Nonce == 4711);
    }

    [Fact]
    public void A_manager_that_reconnects_to_another_monitor_stays_active()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static one => one.Context.IsReadable));
        var active = Connect(cluster, "b", "x", First);
        Beat(cluster, active, "x", First);
        Beat(cluster, Connect(cluster, "b", "y", Second), "y", Second);

        active.Close();
        cluster.Pass(TimeSpan.FromSeconds(0.5));
        Connect(cluster, "c", "x", First);
        cluster.Pass(TimeSpan.FromSeconds(10));

        Assert.Equal("x", cluster.Leader.Service<MgrService>().Map.ActiveName);
    }

    [Fact]
    public void A_silent_manager_is_replaced_unless_the_monitor_itself_was_paused()
    {
        var cluster = new TestQuorum(1).Start();
        var active = Connect(cluster, "a", "x", First);
        var standby = Connect(cluster, "a", "y", Second);
        Beat(cluster, active, "x", First);
        Beat(cluster, standby, "y", Second);
        for (var i = 0; i < 12; i++)
        {
            cluster.Pass(TimeSpan.FromSeconds(2));
            Beat(cluster, standby, "y", Second);
        }

        Assert.Equal("x", cluster.Leader.Service<MgrService>().Map.ActiveName);
        cluster.Sleep(TimeSpan.FromSeconds(60));
        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal("x", cluster.Leader.Service<MgrService>().Map.ActiveName);

        for (var i = 0; i < 17; i++)
        {
            cluster.Pass(TimeSpan.FromSeconds(2));
            Beat(cluster, standby, "y", Second);
        }

        Assert.Equal("y", cluster.Leader.Service<MgrService>().Map.ActiveName);
    }

    [Fact]
    public void A_manager_that_restarts_with_a_new_id_replaces_its_previous_instance()
    {
        var cluster = new TestQuorum(1).Start();
        Beat(cluster, Connect(cluster, "a", "x", First), "x", First);

        Beat(cluster, Connect(cluster, "a", "x", Second), "x", Second);

        var map = cluster.Leader.Service<MgrService>().Map;
        Assert.Equal(("x", Second), (map.ActiveName, map.ActiveGid));
        Assert.Empty(map.Standbys);
    }

    [Fact]
    public void A_beacon_from_a_client_that_is_not_a_manager_is_ignored()
    {
        var cluster = new TestQuorum(1).Start();

        Beat(cluster, cluster.Connect("a", "client.evil", "allow r", First), "x", First);

        Assert.Equal("", cluster.Leader.Service<MgrService>().Map.ActiveName);
    }

    [Theory]
    [InlineData(null, 4000, 1000, 3000)]
    [InlineData(1L, 1200, 200, 1000)]
    [InlineData(99L, 4000, 1000, 3000)]
    public void Statfs_of_a_pool_shows_usable_space_and_that_of_the_cluster_raw_space(long? pool, ulong kb, ulong used, ulong available)
    {
        var cluster = new TestQuorum(1).Start();
        var manager = Connect(cluster, "a", "x", First);
        Beat(cluster, manager, "x", First);
        var client = cluster.Connect("a");
        client.Type("osd pool create data 1");
        var stored = PoolStat.Zero with { Stats = ObjectStatSum.Of((ObjectStat.Bytes, 200 << 10)) };
        var digest = new PgMapDigest
        {
            OsdSum = new OsdStat { Statfs = StoreStatfs.Zero with { Total = 4000 << 10, Available = 3000 << 10 } },
            Pools = new Dictionary<int, PoolStat> { [1] = stored },
            AvailableByRule = new Dictionary<int, long> { [0] = 3000 << 10 },
        };
        manager.Send(new MMonMgrReport { Gid = First, Data = WireWriter.Encode(digest) });
        cluster.Until(() => cluster.Leader.Service<MgrStatService>().Digest is not null);

        client.Send(new MStatfs(0, TestQuorum.Fsid, pool));
        cluster.Settle();

        var reply = Assert.Single(client.All<MStatfsReply>());
        Assert.Equal((kb, used, available), (reply.Kb, reply.KbUsed, reply.KbAvailable));
    }

    [Fact]
    public void A_malformed_report_does_not_crash_the_monitor()
    {
        var cluster = new TestQuorum(1).Start();
        var manager = Connect(cluster, "a", "x", First);
        Beat(cluster, manager, "x", First);

        manager.Send(new MMonMgrReport { Gid = First, Data = new byte[] { 1, 1, 0, 0, 0, 255, 9 } });
        cluster.Settle();

        Assert.Equal(0, cluster.Connect("a").Run("config-key set", "key", "a", "val", "b").Code);
        Assert.Null(cluster.Leader.Service<MgrStatService>().Digest);
    }

    [Fact]
    public void The_digest_comes_at_once_and_then_every_five_seconds()
    {
        var cluster = new TestQuorum(1).Start();
        var manager = Connect(cluster, "a", "x", First);

        manager.Subscribe("mgrdigest");
        Assert.Single(manager.All<MMgrDigest>());
        Assert.Contains("\"state\":\"leader\"", manager.All<MMgrDigest>()[0].MonStatus, StringComparison.Ordinal);

        cluster.Pass(TimeSpan.FromSeconds(11));
        Assert.InRange(manager.All<MMgrDigest>().Count, 3, 4);
    }

    [Fact]
    public void A_change_from_an_ended_term_is_refused_even_if_the_same_process_is_active_again()
    {
        var cluster = new TestQuorum(3).Start();
        var (admin, manager) = (cluster.Connect("a"), Connect(cluster, "b", "x", First));
        Beat(cluster, manager, "x", First);
        var term = TermOf(cluster);
        Assert.Equal(0, manager.Run("config-key set", "key", "mgr/m/k", "val", "kept", "mgrp_term", term).Code);

        admin.Ask("mgr fail"); // Still uncommitted when the next change arrives.
        Assert.Equal(-Errno.Stale, manager.Run("config-key set", "key", "mgr/m/k", "val", "late", "mgrp_term", term).Code);
        cluster.Pass(TimeSpan.FromSeconds(1));
        Beat(cluster, manager, "x", First);

        Assert.Equal(-Errno.Stale, manager.Run("osd set", "key", "noout", "mgrp_term", term).Code);
        Assert.Equal(0, manager.Run("osd set", "key", "noin", "mgrp_term", TermOf(cluster)).Code);
        Assert.Equal("kept", admin.Run("config-key get", "key", "mgr/m/k").Output);
        Assert.DoesNotContain("noout", admin.Run("osd dump").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void An_accepted_change_of_the_osd_map_is_committed_no_later_than_the_failover()
    {
        var cluster = new TestQuorum(1).Start();
        var (admin, manager) = (cluster.Connect("a"), Connect(cluster, "a", "x", First));
        Beat(cluster, manager, "x", First);
        admin.Run("osd set", "key", "noin");
        var osds = cluster.Leader.Service<OsdMapService>();
        var epoch = osds.Map.Epoch;
        manager.Ask(new { prefix = "osd set", key = "noout", mgrp_term = TermOf(cluster) });
        cluster.Settle();
        Assert.Equal(epoch, osds.Map.Epoch);

        admin.Ask("mgr fail");
        cluster.Settle();

        Assert.Equal((0UL, epoch + 1), (cluster.Leader.Service<MgrService>().Map.ActiveGid, osds.Map.Epoch));
    }

    [Fact]
    public void A_managers_command_for_a_module_is_not_forwarded_to_its_successor()
    {
        var cluster = new TestQuorum(1).Start();
        var (first, second) = (Connect(cluster, "a", "x", First), Connect(cluster, "a", "y", Second));
        Beat(cluster, first, "x", First, isAvailable: true);
        Beat(cluster, first, "x", First, isAvailable: true, commands: [Command("balancer on")]);
        Beat(cluster, second, "y", Second);
        var request = first.Ask(new { prefix = "balancer on", mgrp_term = TermOf(cluster) });
        cluster.Settle();
        var forwarded = Assert.IsType<MMgrCommand>(Assert.Single(cluster.Leader.ToManager).Message);
        Assert.Equal(["""{"prefix":"balancer on"}"""], forwarded.Command);

        cluster.Connect("a").Run("mgr fail");
        Beat(cluster, second, "y", Second, isAvailable: true, nonce: 78);

        Assert.Equal(-Errno.Stale, first.Reply(request)?.Result);
        Assert.Empty(cluster.Leader.ToManager);
    }

    private static string TermOf(TestQuorum cluster) => ManagerTerm.Of(cluster.Leader.Service<MgrService>().Map).Id;

    private static MonCommand Command(string signature) => new(signature, "", "mgr", "r", MonCommand.Everywhere, MonCommandFlags.None);

    private static TestClient Connect(TestQuorum cluster, string monitor, string name, ulong gid) =>
        cluster.Connect(monitor, $"mgr.{name}", "allow profile mgr", gid);

    private static void Beat(
        TestQuorum cluster,
        TestClient manager,
        string name,
        ulong gid,
        bool isAvailable = false,
        IReadOnlyList<MonCommand>? commands = null,
        EntityAddressVector? client = null,
        uint nonce = 77,
        MgrModule? module = null)
    {
        manager.Send(new MMgrBeacon
        {
            Fsid = TestQuorum.Fsid,
            Name = name,
            Gid = gid,
            Available = isAvailable,
            ServerAddresses = isAvailable
                ? new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, nonce, new IPEndPoint(IPAddress.Loopback, 6800))])
                : EntityAddressVector.Empty,
            Commands = commands ?? [],
            Modules = module is null ? [] : [module],
            Features = Features.Default,
            ClientAddresses = client is null ? [] : [client],
            ClientNames = client is null ? [] : ["volumes"],
        });
        cluster.Pass(TimeSpan.FromMilliseconds(200));
    }
}
