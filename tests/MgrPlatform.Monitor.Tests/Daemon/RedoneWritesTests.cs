using System.Text;
using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>A write whose reply was lost is applied once, no matter how or at which monitor it is retried.</summary>
public sealed class RedoneWritesTests
{
    private const ulong GlobalId = 77;

    [Fact]
    public void A_write_resent_after_the_leader_died_does_not_undo_later_writes()
    {
        var cluster = Start();
        var client = cluster.Connect("c", globalId: GlobalId);
        AskAndLoseTheLeader(cluster, client);
        client.Close();
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable);
        var other = cluster.Connect("b");
        Assert.Equal("tried", Get(other));
        Assert.Equal(0, Set(other, "second"));

        var again = cluster.Connect("c", globalId: GlobalId);
        var transaction = again.Ask(Write("tried"));
        cluster.Until(() => again.Reply(transaction) is not null);

        Assert.Equal((0, "set k"), (again.Reply(transaction)!.Result, again.Reply(transaction)!.Status));
        Assert.Equal("second", Get(other));
    }

    [Fact]
    public void A_write_forwarded_again_after_an_election_does_not_undo_later_writes()
    {
        var cluster = Start();
        var client = cluster.Connect("c", globalId: GlobalId);
        var other = cluster.Connect("b");
        var transaction = AskAndLoseTheLeader(cluster, client, () => other.Ask(Write("second")));
        cluster.Until(() => client.Reply(transaction) is not null && other.Reply(1) is not null);

        Assert.Equal((0, "set k"), (client.Reply(transaction)!.Result, client.Reply(transaction)!.Status));
        Assert.Equal("second", Get(other));
    }

    [Fact]
    public void Completed_requests_are_remembered_after_all_monitors_are_killed()
    {
        var cluster = Start();
        var client = cluster.Connect("c", globalId: GlobalId);
        Assert.Equal(0, Set(client, "tried"));
        Assert.Equal(0, Set(cluster.Connect("b"), "second"));
        foreach (var name in (string[])["a", "b", "c"])
        {
            cluster.Kill(name);
        }

        foreach (var name in (string[])["a", "b", "c"])
        {
            cluster.Restart(name);
        }

        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var again = cluster.Connect("a", globalId: GlobalId);

        Assert.Equal(0, Set(again, "tried"));
        Assert.Equal("second", Get(again));
    }

    [Fact]
    public void A_duplicate_request_is_executed_once_and_both_copies_get_a_reply()
    {
        var cluster = Start();
        var versions = Versions(cluster);
        var (one, other) = (cluster.Connect("b", globalId: GlobalId), cluster.Connect("c", globalId: GlobalId));

        one.Ask(Write("tried"));
        other.Ask(Write("tried"));
        cluster.Until(() => one.Reply(1) is not null && other.Reply(1) is not null);

        Assert.Equal(0, one.Reply(1)!.Result);
        Assert.Equal(0, other.Reply(1)!.Result);
        Assert.Equal(versions + 1, Versions(cluster));
    }

    [Fact]
    public void A_delayed_duplicate_changes_nothing_even_if_the_original_had_no_effect()
    {
        var cluster = Start();
        var client = cluster.Connect("b", globalId: GlobalId);
        Assert.Equal("key deleted", client.Run("config-key rm", "key", "k").Status);
        var other = cluster.Connect("c");
        Assert.Equal(0, Set(other, "second"));

        var copy = cluster.Connect("c", globalId: GlobalId);
        Assert.Equal("key deleted", copy.Run("config-key rm", "key", "k").Status);

        Assert.Equal("second", Get(other));
    }

    [Theory]
    [InlineData("config-key rm", "key", "config-key set", "config-key get")]
    [InlineData("auth rm", "entity", "auth add", "auth get")]
    public void A_resent_no_op_removal_removes_nothing_under_the_next_leader(string remove, string argument, string add, string get)
    {
        var cluster = Start();
        var reply = cluster.Connect("c", globalId: GlobalId).Run(remove, argument, "client.k");
        cluster.Kill("a");
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable);
        var other = cluster.Connect("b");
        Assert.Equal(0, other.Run(add, argument, "client.k").Code);

        Assert.Equal(reply, cluster.Connect("b", globalId: GlobalId).Run(remove, argument, "client.k"));

        Assert.Equal(0, other.Run(get, argument, "client.k").Code);
    }

    [Fact]
    public void A_different_command_with_a_reused_transaction_id_is_executed()
    {
        var cluster = Start();
        Assert.Equal(0, Set(cluster.Connect("b", globalId: GlobalId), "tried"));

        var client = cluster.Connect("c", globalId: GlobalId);
        Assert.Equal(0, Set(client, "second"));
        Assert.Equal(0, Set(cluster.Connect("c", "client.x", globalId: GlobalId), "tried"));

        Assert.Equal("tried", Get(client));
    }

    [Fact]
    public void A_resent_librados_pool_creation_succeeds_again()
    {
        var cluster = Start();

        Assert.Equal(0, CreatePool(cluster, "b"));
        Assert.Equal(0, CreatePool(cluster, "c"));
    }

    [Fact]
    public void A_resent_creation_of_an_existing_pool_creates_nothing_under_the_next_leader()
    {
        var cluster = Start();
        Assert.Equal(0, cluster.Connect("b").Run("osd pool create", "pool", "data").Code);
        var reply = CreatePool(cluster, "c");
        cluster.Kill("a");
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable);
        var other = cluster.Connect("b");
        Assert.Equal(0, other.Run("osd pool rename", "srcpool", "data", "destpool", "old").Code);

        Assert.Equal(reply, CreatePool(cluster, "c"));
        Assert.Equal("old\n", other.Run("osd pool ls").Output);
    }

    [Fact]
    public void Stored_replies_are_bounded_and_identical_on_all_members()
    {
        var cluster = new TestQuorum(3, options: new() { RepliesKept = 100 }).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var client = cluster.Connect("a");
        for (var i = 0; i < 400; i++)
        {
            Assert.Equal(0, Set(client, "v"));
        }

        cluster.Pass(TimeSpan.FromMilliseconds(100)); // Peons hear of the last commit in the pause after it.
        var rows = Rows(cluster, "a");
        Assert.InRange(rows.Count, 100, 170);
        Assert.Equal(rows, Rows(cluster, "b"));
        Assert.Equal(rows, Rows(cluster, "c"));
    }

    [Fact]
    public void Old_stored_replies_are_trimmed_by_later_writes()
    {
        var cluster = new TestQuorum(1, options: new() { ReplyLifetime = TimeSpan.FromSeconds(5) }).Start();
        var client = cluster.Connect("a");
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(0, Set(client, "v"));
        }

        cluster.Pass(TimeSpan.FromSeconds(6));
        Assert.Equal(0, Set(client, "v"));

        Assert.Single(Rows(cluster, "a"));
    }

    /// <summary>A leader that may write, which is the member a, and peons that may be read.</summary>
    private static TestQuorum Start()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        Assert.Equal("a", cluster.Leader.Name);
        return cluster;
    }

    /// <summary>The leader dies when the others have accepted the write, and do not know yet that it is committed.</summary>
    private static ulong AskAndLoseTheLeader(TestQuorum cluster, TestClient client, Action? then = null)
    {
        var transaction = client.Ask(Write("tried"));
        cluster.Settle(() => cluster.Monitors.Values.All(static monitor => monitor.Name == "a" || IsAccepted(monitor)));
        Assert.True(cluster.Monitors.Values.All(static monitor => monitor.Name == "a" || IsAccepted(monitor)));
        cluster.Monitors["a"].IsRunning = false;
        then?.Invoke();
        cluster.Kill("a");
        return transaction;
    }

    /// <summary>As librados asks, always under the same global id and number.</summary>
    private static int CreatePool(TestQuorum cluster, string monitor)
    {
        var client = cluster.Connect(monitor, globalId: GlobalId);
        client.Send(new MPoolOp(0, TestQuorum.Fsid, 0, 1, 0, "data", -1));
        cluster.Until(() => client.All<MPoolOpReply>().Count == 1);
        return client.All<MPoolOpReply>()[0].Result;
    }

    private static bool IsAccepted(TestMonitor monitor) =>
        monitor.Store.Get("paxos", "pending_v") is not null
        && monitor.Store.Read("paxos").Any(static entry => Encoding.UTF8.GetString(entry.Value).Contains("tried", StringComparison.Ordinal))
        && monitor.Store.Get(KvService.ValuesPrefix, "k") is null;

    private static ulong Versions(TestQuorum cluster) => cluster.Leader.Service<KvService>().LastCommitted;

    private static List<string> Rows(TestQuorum cluster, string name) =>
        [.. cluster.Monitors[name].Store.Read(ReplyCache.Prefix).Select(static row => $"{row.Key} {Convert.ToHexString(row.Value)}")];

    private static Dictionary<string, object> Write(string value) =>
        new() { ["prefix"] = "config-key set", ["key"] = "k", ["val"] = value };

    private static int Set(TestClient client, string value) => client.Run(Write(value)).Code;

    private static string Get(TestClient client) => client.Run("config-key get", "key", "k").Output;
}
