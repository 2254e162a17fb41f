using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class QuorumTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Monitors_form_a_quorum_and_all_of_them_serve_commands(int members)
    {
        var cluster = new TestQuorum(members).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));

        foreach (var name in cluster.Monitors.Keys)
        {
            var client = cluster.Connect(name);
            Assert.Equal((0, $"set {name}", ""), client.Run("config-key set", "key", name, "val", name));
            Assert.Equal(name, client.Run("config-key get", "key", name).Output);
        }
    }

    [Fact]
    public void A_write_sent_to_a_peon_survives_the_loss_of_the_leader()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var client = cluster.Connect("c");

        var transaction = client.Ask(new Dictionary<string, object> { ["prefix"] = "config-key set", ["key"] = "k", ["val"] = "v" });
        cluster.Kill("a");
        cluster.Until(() => client.Reply(transaction) is not null);

        Assert.Equal(0, client.Reply(transaction)!.Result);
        Assert.Equal("v", client.Run("config-key get", "key", "k").Output);
    }

    [Fact]
    public void A_request_without_a_quorum_waits_instead_of_failing()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var client = cluster.Connect("b");
        cluster.Kill("a");
        cluster.Kill("c");
        cluster.Pass(TimeSpan.FromSeconds(3));

        var transaction = client.Ask(new Dictionary<string, object> { ["prefix"] = "config-key set", ["key"] = "k", ["val"] = "v" });
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Null(client.Reply(transaction));

        cluster.Restart("c");
        cluster.Until(() => client.Reply(transaction) is not null);
        Assert.Equal(0, client.Reply(transaction)!.Result);
    }

    [Fact]
    public void A_monitor_without_a_quorum_disconnects_its_clients()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var client = cluster.Connect("b");
        cluster.Kill("a");
        cluster.Kill("c");

        cluster.Pass(TimeSpan.FromSeconds(15));

        Assert.False(client.IsOpen);
        Assert.False(cluster.Monitors["b"].Core.Keys.IsReady);
    }

    [Fact]
    public void Clients_can_authenticate_with_a_new_quorum_before_it_is_writable()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Core.Keys.IsReady));

        cluster.Kill("a");

        Assert.False(cluster.Leader.Context.IsWriteable);
        Assert.All(["b", "c"], name => Assert.True(cluster.Monitors[name].Core.Keys.IsReady));
    }

    [Fact]
    public void No_two_members_give_out_the_same_global_id()
    {
        var cluster = new TestQuorum(3, options: new() { GlobalIdBlock = 30 }).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Core.Keys.IsReady));
        HashSet<ulong> given = [];

        for (var round = 0; round < 20; round++)
        {
            foreach (var monitor in cluster.Monitors.Values.Where(static monitor => monitor.IsRunning))
            {
                while (monitor.Core.Keys.NewGlobalId() is var id and > 0)
                {
                    Assert.True(given.Add(id), $"{id} was given out twice");
                }
            }

            if (round == 8)
            {
                cluster.Kill("a");
            }

            if (round == 14)
            {
                cluster.Restart("a");
            }

            cluster.Pass(TimeSpan.FromSeconds(3));
        }

        Assert.True(given.Count > 100);
    }

    [Fact]
    public void A_monitor_that_was_added_joins_and_one_that_was_removed_leaves()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var client = cluster.Connect("a");
        client.Run("config-key set", "key", "k", "val", "v");

        var added = cluster.Add("d", cluster.Leader.Context.MonMap, TestQuorum.Address(3));
        Assert.Equal(0, client.Run("mon add", "name", "d", "addr", TestQuorum.Address(3).ToString()).Code);
        cluster.Give("d", new MonitorInput.Started([]));
        cluster.Until(() => added.Context.IsInQuorum && added.Context.IsReadable, seconds: 60);

        Assert.Equal("v", cluster.Connect("d").Run("config-key get", "key", "k").Output);
        Assert.Equal(4, cluster.Leader.Context.Quorum.Count);

        Assert.Equal(0, client.Run("mon rm", "name", "d").Code);
        cluster.Until(() => !added.IsRunning && cluster.Leader.Context.Quorum.Count == 3, seconds: 60);
        Assert.Contains("e3: 3 mons", client.Run("mon stat").Output, StringComparison.Ordinal);
        Assert.Equal([3u], cluster.Leader.Context.MonMap.RemovedRanks);

        client.Type("mon set-weight a 5");
        Assert.Matches("e4: .*removed_ranks: {}", client.Run("mon stat").Output);
    }

    [Fact]
    public void A_client_that_subscribes_during_a_commit_is_notified_when_it_completes()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var writer = cluster.Connect("a");
        var client = cluster.Connect("b");
        var seen = client.Received.Count;

        writer.Ask(new Dictionary<string, object> { ["prefix"] = "config-key set", ["key"] = "k", ["val"] = "v" });
        cluster.Settle(() => !cluster.Monitors["b"].Context.IsReadable);
        Assert.False(cluster.Monitors["b"].Context.IsReadable);
        client.Send(new MMonSubscribe(
            new Dictionary<string, Subscription>
            {
                ["config"] = new(0, SubscriptionFlags.None),
                ["monmap"] = new(0, SubscriptionFlags.None)
            },
            "host"));
        cluster.Settle(() => client.Received.Count == seen + 2);

        Assert.Single(client.Received.Skip(seen).OfType<MConfig>());
        Assert.Single(client.Received.Skip(seen).OfType<MMonMap>());
    }

    [Fact]
    public void The_last_monitor_is_not_removed() =>
        Assert.Equal(
            (-22, "error: refusing removal of last monitor a", ""),
            new TestQuorum(1).Start().Connect("a").Run("mon rm", "name", "a"));

    [Fact]
    public void Removing_a_monitor_is_refused_if_it_would_break_the_quorum()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        cluster.Kill("c");
        cluster.Until(() => cluster.Monitors["a"].Context is { IsReadable: true, Quorum.Count: 2 });
        var client = cluster.Connect("a");

        var refused = client.Run("mon rm", "name", "b");
        Assert.Equal(-16, refused.Code);
        Assert.Contains("removing mon.b would break quorum", refused.Status, StringComparison.Ordinal);
        Assert.Equal(0, client.Run("mon rm", "name", "c").Code);
    }

    [Fact]
    public void The_same_inputs_give_the_same_stores()
    {
        var some = Run();
        var other = Run();

        Assert.Equal(some, other);

        static IReadOnlyList<string> Run()
        {
            var cluster = new TestQuorum(3).Start();
            cluster.Pass(TimeSpan.FromSeconds(5));
            cluster.Connect("b").Run("config-key set", "key", "k", "val", "v");
            cluster.Kill("a");
            cluster.Pass(TimeSpan.FromSeconds(5));
            return [.. cluster.Monitors.Values.SelectMany(static monitor => monitor.Store.Prefixes().SelectMany(prefix =>
                monitor.Store.Read(prefix).Select(entry =>
                    $"{monitor.Name} {prefix} {entry.Key} {Convert.ToHexString(entry.Value)}")))];
        }
    }
}
