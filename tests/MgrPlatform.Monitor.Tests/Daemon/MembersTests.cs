using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>What the leader knows and says of the other members.</summary>
public sealed class MembersTests
{
    [Fact]
    public void The_metadata_lists_every_monitor_including_one_that_joined_later()
    {
        var cluster = new TestQuorum(3);
        cluster.Monitors["c"].IsRunning = false;
        cluster.Start();
        cluster.Restart("c");
        cluster.Until(() => cluster.Leader.Context.Quorum.Count == 3 && cluster.Leader.Context.IsWriteable);
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Contains("\"name\": \"c\"", cluster.Connect("a").Run("mon metadata").Output, StringComparison.Ordinal);
        Assert.Contains("\"name\": \"c\"", cluster.Connect("b").Run("mon metadata").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_disk_on_any_monitor_is_reported_before_and_after_a_leader_change()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Give("b", new MonitorInput.SpaceMeasured(new StoreSpace(0, 100, 4)));
        cluster.Give("c", new MonitorInput.SpaceMeasured(new StoreSpace(0, 100, 3)));
        cluster.Pass(TimeSpan.FromSeconds(3));

        const string Both = """
            [ERR] MON_DISK_CRIT: mons b,c are very low on available space
                mon.b has 4% avail
                mon.c has 3% avail
            """;
        Assert.Contains(Both, cluster.Connect("b").Run("health", "detail", "detail").Output, StringComparison.Ordinal);

        cluster.Kill("a");
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Contains(Both, cluster.Connect("b").Run("health", "detail", "detail").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_returning_leader_does_not_log_its_own_absence_as_a_new_failure()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Kill("a");
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable);
        cluster.Pass(TimeSpan.FromSeconds(5));

        cluster.Restart("a");
        cluster.Until(() => cluster.Monitors["a"].Context.IsWriteable);
        cluster.Pass(TimeSpan.FromSeconds(5));

        var log = cluster.Connect("a").Run("log last").Output;
        Assert.Equal(1, log.AsSpan().Count("Health check failed: 1/3 mons down"));
        Assert.Contains("Health check cleared: MON_DOWN", log, StringComparison.Ordinal);
    }

    [Fact]
    public void A_muted_check_is_unmuted_when_it_improves_and_then_worsens()
    {
        var cluster = new TestQuorum(5).Start();
        cluster.Kill("d");
        cluster.Kill("e");
        Settle();
        var client = cluster.Connect("a");
        Assert.Equal(0, client.Run("health mute", "code", "MON_DOWN").Code);

        cluster.Restart("e");
        Settle();
        Assert.Contains("(muted: MON_DOWN)", cluster.Connect("a").Run("health").Output, StringComparison.Ordinal);

        cluster.Kill("e");
        Settle();
        Assert.Contains("2/5 mons down", cluster.Connect("a").Run("health").Output, StringComparison.Ordinal);
        Assert.Contains(
            "Health alert mute MON_DOWN cleared (count increased from 1 to 2)", cluster.Connect("a").Run("log last").Output,
            StringComparison.Ordinal);

        void Settle()
        {
            cluster.Pass(TimeSpan.FromSeconds(1));
            cluster.Until(() => cluster.Monitors["a"].Context.IsWriteable);
            cluster.Pass(TimeSpan.FromSeconds(3));
        }
    }

    /// <summary>The expected texts are those of ceph-mon 16.2.</summary>
    [Fact]
    public void Each_feature_is_listed_with_its_own_bit()
    {
        var admin = new TestQuorum(1).Start().Connect("a");

        var plain = admin.Type("mon feature ls --with-value");
        var json = admin.Run(new { prefix = "mon feature ls", with_value = true, format = "json" }).Output;

        Assert.Contains(
            "persistent: [kraken(1),luminous(2),mimic(4),osdmap-prune(8),nautilus(16),octopus(32),pacific(64),elector-pinging(128)]\n",
            plain,
            StringComparison.Ordinal);
        Assert.StartsWith("""{"all":{"supported":["kraken(1)","luminous(2)","mimic(4)",""", json, StringComparison.Ordinal);
    }

    [Fact]
    public void The_leader_replies_to_more_forwarded_requests_than_a_connection_can_queue()
    {
        var cluster = new TestQuorum(3).Start();
        var clients = Enumerable.Range(0, 6).Select(_ => cluster.Connect("c")).ToList();

        var asked = clients.SelectMany(client => Enumerable.Range(0, 900).Select(i => (Client: client, Transaction: client.Ask(
            new Dictionary<string, object> { ["prefix"] = "config-key set", ["key"] = $"k{i}", ["val"] = "v" })))).ToList();
        cluster.Until(() => asked.TrueForAll(static one => one.Client.Reply(one.Transaction) is { Result: 0 }));
    }

    [Fact]
    public void A_client_that_floods_the_leader_through_a_peon_is_disconnected()
    {
        var cluster = new TestQuorum(3).Start();
        var flooding = cluster.Connect("c");
        var honest = cluster.Connect("c");

        for (var i = 0; i <= WaitingRequests.SessionLimit; i++)
        {
            flooding.Ask(new Dictionary<string, object> { ["prefix"] = "config-key set", ["key"] = "k", ["val"] = "v" });
        }

        Assert.Equal(0, honest.Run("config-key set", "key", "a", "val", "b").Code);
        Assert.False(flooding.IsOpen);
    }
}
