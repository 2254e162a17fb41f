using System.Diagnostics;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Ceph's own daemons and librados on three of our monitors, while members die and come back.</summary>
[Trait("matrix", "full")]
public sealed class LifeOnOurMonitorsTests
{
    private const string Writer = """
        import json, os, rados, sys
        cluster = rados.Rados(conffile=sys.argv[1], name='client.admin')
        cluster.connect()
        written, errors = 0, 0
        while written < 100 or not os.path.exists(sys.argv[2]):
            words = {'prefix': 'config-key set', 'key': 'w/%d' % written, 'val': str(written)}
            errors += cluster.mon_command(json.dumps(words), b'')[0] != 0
            written += 1
        lost = 0
        for number in range(written):
            code, value, _ = cluster.mon_command(json.dumps({'prefix': 'config-key get', 'key': 'w/%d' % number}), b'')
            lost += code != 0 or value.decode() != str(number)
        print(written, errors, lost)
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Failover_between_two_Ceph_managers_still_works_after_the_leader_dies()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        // No manager is replaced for its silence here: only the end of its session can tell that it has died.
        await using var cluster = await MixedCluster.StartAsync(3, "aes", "mon_mgr_beacon_grace=3600");
        await cluster.StartSmallCephManagerAsync("x");
        await cluster.UntilManagerAsync(static map => map.GetProperty("available").GetBoolean(), "a manager is available");
        var second = await cluster.StartSmallCephManagerAsync("y");
        await cluster.UntilManagerAsync(static map => map.GetProperty("standbys").GetArrayLength() == 1, "the other one stands by");

        Assert.Equal("x", (await cluster.AskJsonAsync("mgr", "stat")).GetProperty("active_name").GetString());
        Assert.True((await cluster.AskJsonAsync("balancer", "status")).TryGetProperty("mode", out _));

        await cluster.AskAsync("mgr", "fail", "x");
        await cluster.UntilManagerAsync(
            static map => map.GetProperty("active_name").GetString() == "y" && map.GetProperty("available").GetBoolean(), "y is available");
        await cluster.UntilManagerAsync(static map => map.GetProperty("standbys").GetArrayLength() == 1, "x stands by");

        await cluster.Monitors.KillAsync("a");
        await cluster.UntilQuorumAsync(2);
        Assert.True((await cluster.AskJsonAsync("balancer", "status")).TryGetProperty("mode", out _));
        Assert.Equal("y", (await cluster.AskJsonAsync("mgr", "stat")).GetProperty("active_name").GetString());
        cluster.Monitors.Start("a");
        await cluster.UntilQuorumAsync(3);
        Assert.Equal("y", (await cluster.AskJsonAsync("mgr", "stat")).GetProperty("active_name").GetString());

        second.Kill();
        await cluster.UntilManagerAsync(
            static map => map.GetProperty("active_name").GetString() == "x" && map.GetProperty("available").GetBoolean(),
            "x has taken over: the end of the dead one's session was noticed");
    }

    [Fact]
    public async Task A_writer_sees_no_error_and_loses_nothing_while_leaders_are_killed()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(3);
        var stop = Path.Combine(cluster.Folder, "stop");
        var writer = cluster.StartPython(Writer, stop);

        foreach (var leader in (string[])["a", "b", "a"])
        {
            await cluster.UntilQuorumAsync(3);
            await cluster.Monitors.KillAsync(leader);
            await cluster.UntilQuorumAsync(2);
            cluster.Monitors.Start(leader);
        }

        await File.WriteAllTextAsync(stop, "", Token);
        var words = (await cluster.OutputOfAsync(writer)).Split(' ', StringSplitOptions.TrimEntries);
        Assert.True(words.Length == 3, string.Join(' ', words));
        Assert.Equal(("0", "0"), (words[1], words[2]));
    }

    [Fact]
    public async Task Managers_keep_their_roles_while_service_keys_rotate()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1, "aes", "auth_service_ticket_ttl=10");
        await cluster.StartSmallCephManagerAsync("x");
        var gid = (await cluster.UntilManagerAsync(static map => map.GetProperty("available").GetBoolean(), "a manager is available"))
            .GetProperty("active_gid")
            .GetUInt64();

        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < TimeSpan.FromSeconds(35))
        {
            Assert.True((await cluster.AskJsonAsync("balancer", "status")).TryGetProperty("mode", out _));
        }

        Assert.Equal(gid, (await cluster.AskJsonAsync("mgr", "dump")).GetProperty("active_gid").GetUInt64());
    }

    [Fact]
    public async Task Garbage_and_idle_connections_do_not_affect_other_clients()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1);
        var address = cluster.Monitors.AddressOf("a");
        List<System.Net.Sockets.TcpClient> idle = [];
        try
        {
            for (var i = 0; i < 300; i++)
            {
                var client = new System.Net.Sockets.TcpClient();
                await client.ConnectAsync(address, Token);
                if (i % 2 == 0)
                {
                    var garbage = new byte[2000];
                    new Random(i).NextBytes(garbage);
                    await client.GetStream().WriteAsync(garbage, Token);
                }

                idle.Add(client);
            }

            Assert.Equal(cluster.Fsid + "\n", await cluster.AskAsync("fsid"));
            await cluster.AskAsync("config-key", "set", "a", "b");
        }
        finally
        {
            idle.ForEach(static client => client.Dispose());
        }
    }
}
