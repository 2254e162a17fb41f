using System.Globalization;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Integration.Tests.Quorum;

/// <summary>Members that come, go, fall behind and lose their disks, as processes.</summary>
public sealed class MembershipTests
{
    private const string Synchronizing = "synchronizing";
    private const int Missed = 900;        // More than Paxos keeps: who was away must copy the whole store.
    private const int LargeValues = 150;
    private const int LargeValue = 60_000; // Together some pieces of a copy.

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_member_is_added_to_a_running_quorum_and_the_leader_removed_from_it()
    {
        await using var cluster = await MonitorCluster.StartAsync(3);
        await using var client = await cluster.ConnectAsync();
        await client.DoAsync("config-key set", "key", "before", "val", "added");

        var address = cluster.Monitors.Reserve("d");
        await client.DoAsync("mon add", "name", "d", "addr", address);
        await cluster.Monitors.CreateAsync("d");
        cluster.Monitors.Start("d");
        await cluster.Monitors.UntilQuorumAsync("a", "b", "c", "d");
        await client.DoAsync("config-key set", "key", "four", "val", "members");

        await client.DoAsync("mon rm", "name", "a");
        Assert.Equal(0, await cluster.Children.ExitCodeAsync("mon.a"));
        await cluster.Monitors.UntilQuorumAsync("b", "c", "d");
        await client.DoAsync("config-key set", "key", "after", "val", "removed");

        await using var late = await cluster.ConnectAsync("d");
        Assert.Equal(
            ["added", "members", "removed"],
            [await GetAsync(late, "before"), await GetAsync(late, "four"), await GetAsync(late, "after")]);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_lagging_member_syncs_despite_being_killed_and_a_wiped_member_syncs_too()
    {
        await using var cluster = await MonitorCluster.StartAsync(3);
        await using var client = await cluster.ConnectAsync("b");
        await cluster.Monitors.KillAsync("c");
        await cluster.Monitors.UntilQuorumAsync("a", "b");
        for (var i = 0; i < LargeValues; i++)
        {
            await client.DoAsync("config-key set", "key", Key("large", i), "val", new string((char)('a' + (i % 26)), LargeValue));
        }

        for (var i = 0; i < Missed; i++)
        {
            await client.DoAsync("config-key set", "key", Key("small", i), "val", Key("value", i));
        }

        for (var times = 1; times <= 3; times++)
        {
            var seen = cluster.Monitors.Logged("c", Synchronizing);
            cluster.Monitors.Start("c");
            await cluster.Monitors.UntilLoggedAsync("c", Synchronizing, seen);
            await cluster.Monitors.KillAsync("c");
        }

        cluster.Monitors.Start("c");
        await cluster.Monitors.UntilQuorumAsync("a", "b", "c");
        await CheckAsync(cluster, "c");

        foreach (var name in (string[])["c", "a"])
        {
            await cluster.Monitors.KillAsync(name);
            cluster.Monitors.Wipe(name);
            await cluster.Monitors.CreateAsync(name);
            cluster.Monitors.Start(name);
            await cluster.Monitors.UntilQuorumAsync("a", "b", "c");
            await CheckAsync(cluster, name);
        }
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Five_members_tolerate_two_failures_and_clients_wait_during_a_third()
    {
        await using var cluster = await MonitorCluster.StartAsync(5);
        await using var client = await cluster.ConnectAsync("e");
        await cluster.Monitors.KillAsync("a");
        await cluster.Monitors.KillAsync("c");
        await client.DoAsync("config-key set", "key", "with", "val", "three");
        await cluster.Monitors.UntilQuorumAsync("b", "d", "e");

        await cluster.Monitors.KillAsync("b");
        var waiting = client.SetAsync("with", "four again", Token);
        cluster.Monitors.Start("a");
        cluster.Monitors.Start("b");
        Assert.Equal(0, (await waiting).Code);
        cluster.Monitors.Start("c");
        await cluster.Monitors.UntilQuorumAsync("a", "b", "c", "d", "e");
        foreach (var name in cluster.Monitors.Names)
        {
            await using var reader = await cluster.ConnectAsync(name);
            Assert.Equal("four again", await GetAsync(reader, "with"));
        }
    }

    /// <summary>Everything is there, asked at this very member.</summary>
    private static async Task CheckAsync(RealCluster cluster, string name)
    {
        await using var client = await cluster.ConnectAsync(name);
        Assert.Equal(LargeValue, (await GetAsync(client, Key("large", LargeValues - 1))).Length);
        Assert.Equal(LargeValue, (await GetAsync(client, Key("large", 0))).Length);
        for (var i = 0; i < Missed; i++)
        {
            Assert.Equal(Key("value", i), await GetAsync(client, Key("small", i)));
        }
    }

    private static async Task<string> GetAsync(QuorumClient client, string key) => await client.DoAsync("config-key get", "key", key);

    private static string Key(string kind, int number) => string.Create(CultureInfo.InvariantCulture, $"{kind}/{number}");
}
