using MgrPlatform.Client;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Interop.Tests.Clients;

/// <summary>Daemons die under our client; each test has a cluster of its own.</summary>
[Trait("matrix", "full")]
public sealed class DisturbanceTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pending_commands_complete_after_the_only_monitor_is_killed_and_restarted()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 1, HasFileSystem = false, HasAllModules = false }, Token);
        await using var client = await RealClient.ConnectAsync(cluster);
        var globalId = client.Monitors.GlobalId;

        var writes = Enumerable.Range(0, 40).Select(i => SetAsync(client, i)).ToArray();
        await cluster.KillAsync("mon.a", Token);
        var more = Enumerable.Range(40, 10).Select(i => SetAsync(client, i)).ToArray();
        await cluster.StartDaemonAsync("mon.a", Token);
        var replies = await Task.WhenAll([.. writes, .. more]);

        Assert.All(replies, static reply => Assert.Equal(0, reply.Code));
        Assert.Equal(globalId, client.Monitors.GlobalId);
        Assert.Equal("49", await cluster.AskAsync("config-key get client/n49", Token));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task With_three_monitors_killing_the_connected_one_fails_no_command()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Monitors = 3, Osds = 1, HasFileSystem = false, HasAllModules = false }, Token);
        await using var client = await RealClient.ConnectAsync(cluster);
        var globalId = client.Monitors.GlobalId;
        var opened = new System.Collections.Concurrent.ConcurrentQueue<string>();
        using var listening = client.Monitors.Listen(what =>
        {
            if (what is MonitorEvent.SessionOpened session)
            {
                opened.Enqueue(session.Monitor);
            }
        });

        foreach (var monitor in (string[])["a", "b", "c"])
        {
            var writes = Enumerable.Range(0, 10).Select(i => SetAsync(client, i)).ToArray();
            await cluster.KillAsync($"mon.{monitor}", Token);
            Assert.All(await Task.WhenAll(writes), static reply => Assert.Equal(0, reply.Code));
            await cluster.StartDaemonAsync($"mon.{monitor}", Token);
            await cluster.UntilCleanAsync(Token);
        }

        Assert.NotEmpty(opened);
        Assert.Equal(globalId, client.Monitors.GlobalId);
    }

    [Fact]
    public async Task Without_a_monitor_commands_time_out()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 1, HasFileSystem = false, HasAllModules = false }, Token);
        await using var client = await RealClient.ConnectAsync(cluster);
        await cluster.KillAsync("mon.a", Token);

        var reply = await client.Monitors.CommandAsync("{\"prefix\":\"status\"}", default, TimeSpan.FromSeconds(2), Token)
            .WaitAsync(RealClient.Limit, Token);
        var late = await Assert.ThrowsAsync<ClientException>(() => ClusterClient.ConnectAsync(
            RealClient.ConfigurationOf(cluster),
            TimeSpan.FromSeconds(2),
            Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance,
            Token));

        Assert.Equal(-Errno.TimedOut, reply.Code);
        Assert.Equal(Errno.TimedOut, late.Errno);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_client_follows_a_daemon_restart_and_a_manager_failover()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 1, HasFileSystem = false, HasAllModules = false }, Token);
        await using var client = await RealClient.ConnectAsync(cluster);
        Assert.Equal(0, (await client.Daemons.TellOsdAsync(0, "{\"prefix\":\"version\"}", default, RealClient.Limit, Token)).Code);
        Assert.Equal(0, (await client.Manager.CommandAsync("{\"prefix\":\"pg ls\"}", default, RealClient.Limit, Token)).Code);

        await RestartOsdAsync(cluster);
        await cluster.AskAsync("mgr fail x", Token);

        Assert.Equal(0, (await client.Daemons.TellOsdAsync(0, "{\"prefix\":\"version\"}", default, RealClient.Limit, Token)).Code);
        Assert.Equal(0, (await client.Manager.CommandAsync("{\"prefix\":\"pg ls\"}", default, RealClient.Limit, Token)).Code);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task One_minute_tickets_are_renewed_before_expiry_and_fail_no_command()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific)
            {
                Osds = 1,
                HasFileSystem = false,
                HasAllModules = false,
                Options = "auth_service_ticket_ttl = 60\nauth_mon_ticket_ttl = 90",
            },
            Token);
        await using var client = await RealClient.ConnectAsync(cluster);
        var globalId = client.Monitors.GlobalId;
        var (renewals, logins) = (0, 0);
        using var listening = client.Monitors.Listen(what =>
        {
            switch (what)
            {
                case MonitorEvent.KeysRenewed { Rotating: false }:
                    Interlocked.Increment(ref renewals);
                    break;
                case MonitorEvent.SessionOpened:
                    Interlocked.Increment(ref logins);
                    break;
                default:
                    break;
            }
        });
        var failures = new List<CommandResult>();
        await AskAllAsync();

        // The services' tickets after three quarters of their minute; when that minute is over, the monitors' own by a new login.
        await AskUntilAsync(() => Volatile.Read(ref renewals), "the services' tickets were renewed");
        await AskUntilAsync(() => Volatile.Read(ref logins), "the monitors' ticket was renewed");
        await RestartOsdAsync(cluster);
        await AskAllAsync();

        Assert.Empty(failures);
        Assert.Equal(globalId, client.Monitors.GlobalId);

        Task AskUntilAsync(Func<int> count, string what) => Eventually.SeeAsync(
            async () =>
            {
                await AskAllAsync();
                return count();
            },
            static seen => seen > 0,
            what,
            Token);

        async Task AskAllAsync()
        {
            CommandResult[] replies =
            [
                await client.Monitors.CommandAsync("{\"prefix\":\"status\"}", default, RealClient.Limit, Token),
                await client.Manager.CommandAsync("{\"prefix\":\"pg ls\"}", default, RealClient.Limit, Token),
                await client.Daemons.TellOsdAsync(0, "{\"prefix\":\"version\"}", default, RealClient.Limit, Token),
            ];
            failures.AddRange(replies.Where(static reply => reply.Code != 0));
        }
    }

    [Fact]
    public async Task An_authentication_failure_is_reported_immediately()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 1, HasFileSystem = false, HasManager = false }, Token);
        const string WrongKey = "AQBQ5SNp2Gr6HRAAYh1y1EOVOp9PZSDYqmEVVg==";

        var wrong = await Assert.ThrowsAsync<ClientException>(() => RealClient.ConnectAsync(cluster, ("key", WrongKey)));
        var unknown = await Assert.ThrowsAsync<ClientException>(() => RealClient.ConnectAsync(
            RealClient.ConfigurationOf(cluster, new EntityName(EntityType.Client, "nobody"), WrongKey)));
        var open = await Assert.ThrowsAsync<ClientException>(() => RealClient.ConnectAsync(cluster, ("auth_client_required", "none")));

        Assert.Equal((Errno.AccessDenied, Errno.AccessDenied, Errno.AccessDenied), (wrong.Errno, unknown.Errno, open.Errno));
        Assert.Contains("authentication failed for", wrong.Message, StringComparison.Ordinal);
        Assert.Contains(
            "the auth methods [cephx], but the configuration allows only [none]", open.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_fsid_mismatch_is_only_a_warning_for_a_CLI_client()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 1, HasFileSystem = false, HasManager = false }, Token);
        await using var client = await RealClient.ConnectAsync(cluster, ("fsid", "01234567-0000-0000-0000-000000000000"));

        Assert.Equal(0, (await client.Monitors.CommandAsync("{\"prefix\":\"status\"}", default, RealClient.Limit, Token)).Code);
        Assert.Contains(client.Warnings, warning => warning.Contains(cluster.Fsid, StringComparison.Ordinal));
    }

    private static async Task RestartOsdAsync(RealCluster cluster)
    {
        await cluster.KillAsync("osd.0", Token);
        await cluster.AskAsync("osd down 0", Token);
        await cluster.StartDaemonAsync("osd.0", Token);
        await cluster.UntilCleanAsync(Token);
    }

    private static Task<CommandResult> SetAsync(ClusterClient client, int number) => client.Monitors.CommandAsync(
        $"{{\"prefix\":\"config-key set\",\"key\":\"client/n{number}\",\"val\":\"{number}\"}}", default, RealClient.Limit, Token);
}
