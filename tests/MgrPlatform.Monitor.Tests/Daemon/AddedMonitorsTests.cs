using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>Members that an operator adds, in the order of Ceph's guides: the map first, then the store, then the process.</summary>
public sealed class AddedMonitorsTests
{
    [Fact]
    public void A_cluster_grows_from_one_monitor_to_two_and_then_three()
    {
        var cluster = new TestQuorum(1).Start();
        cluster.Connect("a").Run("config-key set", "key", "k", "val", "v");

        Assert.EndsWith("there is no quorum until it is started", Add(cluster, "b", 1).Status, StringComparison.Ordinal);
        Start(cluster, "b", 1);
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context is { Quorum.Count: 2, IsReadable: true }));
        Assert.Equal("v", cluster.Connect("b").Run("config-key get", "key", "k").Output);

        Assert.Equal(0, Add(cluster, "c", 2).Code);
        Start(cluster, "c", 2);
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context is { Quorum.Count: 3, IsReadable: true }));
        Assert.Equal("v", cluster.Connect("c").Run("config-key get", "key", "k").Output);
    }

    /// <summary>Whichever of the two has more changes, the other would copy them on top of its own.</summary>
    [Fact]
    public void A_monitor_that_formed_its_own_cluster_with_the_same_fsid_cannot_join()
    {
        var cluster = new TestQuorum(1).Start();
        cluster.Pass(TimeSpan.FromSeconds(1));
        var alone = cluster.Leader.Context.MonMap with
        {
            Epoch = 0, Created = cluster.Wall, Monitors = new OrderedDictionary<string, MonInfo>(), Ranks = [],
        };
        cluster.Add("b", MonitorMkfs.Add(alone, "b", TestQuorum.Address(1), cluster.Wall), TestQuorum.Address(1));
        cluster.Give("b", new MonitorInput.Started([]));
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable);
        for (var i = 0; i < 30; i++)
        {
            cluster.Connect("b").Run("config-key set", "key", "k", "val", $"theirs {i}");
        }

        cluster.Connect("a").Run("config-key set", "key", "k", "val", "ours");
        Add(cluster, "b", 1);
        cluster.Pass(TimeSpan.FromSeconds(10));

        Assert.False(cluster.Monitors["a"].Context.IsInQuorum);
        Assert.Equal("ours"u8, cluster.Monitors["a"].Store.Get("mon_config_key", "k")!);
        Assert.Equal("theirs 29"u8, cluster.Monitors["b"].Store.Get("mon_config_key", "k")!);
    }

    [Fact]
    public void Adding_a_monitor_is_refused_if_it_would_break_the_quorum()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        cluster.Kill("c");
        cluster.Until(() => cluster.Monitors["a"].Context is { IsReadable: true, Quorum.Count: 2 });

        var refused = Add(cluster, "d", 3);

        Assert.Equal(-16, refused.Code);
        Assert.Contains("first start or remove the monitors that are down", refused.Status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mon add", "addr", "v1:10.0.0.2:6789")]
    [InlineData("mon add", "addr", "v2:0.0.0.0:3300")]
    [InlineData("mon set-addrs", "addrs", "v1:10.0.0.2:6789")]
    [InlineData("mon set-addrs", "addrs", "v2:0.0.0.0:3300")]
    public void No_member_gets_an_address_at_which_it_cannot_be_reached(string command, string argument, string address)
    {
        var cluster = new TestQuorum(1).Start();

        Assert.Equal(-22, cluster.Connect("a").Run(command, "name", command == "mon add" ? "b" : "a", argument, address).Code);
        Assert.Equal(1u, cluster.Leader.Context.MonMap.Epoch);
    }

    private static (int Code, string Status, string Output) Add(TestQuorum cluster, string name, int number) =>
        cluster.Connect("a").Run("mon add", "name", name, "addr", TestQuorum.Address(number).ToString());

    private static void Start(TestQuorum cluster, string name, int number)
    {
        cluster.Add(name, cluster.Monitors["a"].Context.MonMap with { Epoch = 0 }, TestQuorum.Address(number));
        cluster.Give(name, new MonitorInput.Started([]));
    }
}
