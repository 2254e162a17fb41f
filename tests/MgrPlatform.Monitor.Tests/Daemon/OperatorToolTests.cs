using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class OperatorToolTests
{
    private readonly TestQuorum _cluster = new TestQuorum(3).Start();

    [Fact]
    public void An_option_set_by_tell_overrides_the_cluster_value_on_that_monitor_only()
    {
        _cluster.Tell("b", "config set mon_data_avail_warn 7");
        _cluster.Connect("a").Type("config set mon mon_data_avail_warn 9");
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal([9, 7, 9], _cluster.Monitors.Values.Select(static monitor => monitor.Context.Options.DataAvailableWarn));
        _cluster.Tell("b", "config unset mon_data_avail_warn");
        Assert.Equal(9, _cluster.Monitors["b"].Context.Options.DataAvailableWarn);
        _cluster.Tell("b", "config set mon_lease 9", Errno.PermissionDenied);
    }

    [Fact]
    public void A_command_that_waits_for_a_quorum_is_listed_in_ops_without_its_secret()
    {
        var client = _cluster.Connect("c");
        _cluster.Tell("c", "quorum exit");
        var asked = client.Ask(new { prefix = "config-key set", key = "k", val = "hidden" });
        _cluster.Until(() => _cluster.Monitors["a"].Context.Quorum.Count == 2);

        Assert.Matches("mon_command\\(config-key set\\) of client.admin", _cluster.Tell("c", "ops"));
        _cluster.Tell("c", "quorum enter");
        _cluster.Until(() => client.Reply(asked) is not null);
        Assert.Matches("\"num_ops\": 0", _cluster.Tell("c", "ops"));
        Assert.Matches("(?s)^(?!.*hidden).*config-key set", _cluster.Tell("c", "dump_historic_ops"));
    }

    [Fact]
    public void A_loaded_machine_extends_the_timeout_for_a_silent_member_up_to_a_limit()
    {
        _cluster.Monitors.Keys.ToList().ForEach(name => _cluster.Give(name, new MonitorInput.Slowed(10)));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        var epoch = _cluster.Leader.Context.ElectionEpoch;
        _cluster.Unreachable.Add("c");
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal(epoch, _cluster.Leader.Context.ElectionEpoch);
        _cluster.Until(() => _cluster.Monitors["a"].Context.Quorum.Count == 2);
    }

    [Fact]
    public void A_disallowed_leader_stays_in_the_quorum_and_another_monitor_leads()
    {
        _cluster.Connect("a").Type("mon add disallowed_leader a", Errno.Invalid);
        _cluster.Connect("a").TypeAll(
            "mon set election_strategy connectivity", "mon add disallowed_leader a", "mon add disallowed_leader b");
        _cluster.Until(() => _cluster.Monitors.Values.All(static monitor => monitor.Context.LeaderName == "c"));

        _cluster.Connect("a").Type("mon add disallowed_leader c", Errno.Invalid);
        Assert.Matches("\"quorum_leader_name\": ?\"c\"", _cluster.Connect("a").Type("quorum_status"));
        Assert.Matches("election_strategy: 3\ndisallowed_leaders a,b\n", _cluster.Connect("b").Type("mon dump"));
        _cluster.Connect("b").Type("mon set election_strategy classic");
        _cluster.Until(() => _cluster.Monitors["c"].Context.LeaderName == "a");
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public void A_forced_sync_repairs_a_store(string name)
    {
        var monitor = _cluster.Monitors[name].Context;
        _cluster.Connect("b").Type("config-key set k whole");
        _cluster.Pass(TimeSpan.FromSeconds(1));
        monitor.Store.Apply(new MonitorTransaction().Erase("mon_config_key", "k"));
        _cluster.Connect(name).Type("config-key get k", Errno.NotFound);

        _cluster.Tell(name, "sync_force", Errno.PermissionDenied);
        _cluster.Tell(name, "sync_force --yes-i-really-mean-it");
        _cluster.Tell("b", "sync_force --yes-i-really-mean-it", Errno.Busy);
        _cluster.Until(() => monitor.Quorum.Count == 3);

        Assert.StartsWith("whole", _cluster.Connect(name).Type("config-key get k"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pending_key_that_is_used_at_a_peon_replaces_the_old_one()
    {
        _cluster.Connect("a").TypeAll("auth add client.ada", "auth get-or-create-pending client.ada");
        _cluster.Connect("b", "client.ada");
        _cluster.Pass(TimeSpan.FromSeconds(3));
        var peon = _cluster.Monitors["b"].Context;
        var (auth, session) = (peon.Service<AuthService>(), peon.Sessions.Single());
        var pending = auth.Keys.Entities[session.Name].PendingKey!;

        session.PendingKeyStamp = pending.Created;
        auth.OnSessionStart(session);
        _cluster.Until(() => auth.Keys.Entities[session.Name].PendingKey is null);

        Assert.Equal(pending.ToBase64(), auth.Keys.Entities[session.Name].Key.ToBase64());
    }

    [Fact]
    public void The_first_quorum_on_stores_of_format_1_raises_the_format()
    {
        var cluster = new TestQuorum(0);
        string[] names = ["a", "b", "c"];
        var map = names.Index().Aggregate(
            MonitorMkfs.NewMap(TestQuorum.Fsid, KeyType.Aes256k, cluster.Wall) with { PersistentFeatures = MonFeatures.AllOfPacific },
            (before, one) => MonitorMkfs.Add(before, one.Item, TestQuorum.Address(one.Index), cluster.Wall));
        Array.ForEach(names[..2], Join);
        cluster.Until(() => cluster.Monitors["b"].Context is { IsReadable: true } context && QuorumFormat.Of(context.MonMap) == 2);

        Join("c");
        cluster.Until(() => cluster.Monitors["c"].Context is { IsReadable: true } context && QuorumFormat.Of(context.MonMap) == 2);

        void Join(string name)
        {
            cluster.Add(name, map, map.Monitors[name].Addresses);
            cluster.Restart(name);
        }
    }

    [Fact]
    public void XML_output_uses_the_Ceph_element_names_and_escapes_user_text()
    {
        var admin = _cluster.Connect("a");
        admin.Type("osd pool create <a&b> 1");

        Assert.Equal(
            "<pools><pool_name>&lt;a&amp;b&gt;</pool_name></pools>", admin.Run(new { prefix = "osd pool ls", format = "xml" }).Output);
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("c", "b")]
    public void The_others_form_a_quorum_immediately_when_a_monitor_exits_it(string leaving, string asked)
    {
        var client = _cluster.Connect(asked);
        var before = _cluster.Elapsed;

        _cluster.Tell(leaving, "quorum exit");

        var names = JsonNode.Parse(client.Run("quorum_status").Output)!["quorum_names"]!.AsArray().GetValues<string>();
        Assert.Equal(_cluster.Monitors.Keys.Except([leaving]), names);
        Assert.InRange(_cluster.Elapsed - before, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Assert.False(_cluster.Monitors[leaving].Context.IsReadable);
    }
}
