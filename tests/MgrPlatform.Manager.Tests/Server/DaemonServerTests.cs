using MgrPlatform.Commands;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Tests.Daemons;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Server;

public sealed class DaemonServerTests
{
    private static readonly PerfCounterType[] Types = [Reports.Type("osd.op_r"), Reports.Type("osd.op_w")];

    [Fact]
    public async Task A_daemon_that_opens_a_session_is_configured_and_its_counters_are_recorded()
    {
        await using var scene = await ServerScene.StartAsync();
        var osd = await scene.OpenOsdAsync(0);

        osd.Send(Reports.Report("0", Types, Types, 10, 20));

        await UntilAsync(scene, static counters => counters["osd.op_w"].Latest()?.Value == 20);
    }

    [Fact]
    public async Task The_server_counts_reports_commands_and_failed_commands()
    {
        await using var scene = await ServerScene.StartAsync();
        scene.Reply = static (_, _) => Task.FromResult(CommandResult.Failure(Errno.Invalid, "no"));
        var osd = await scene.OpenOsdAsync(0);

        osd.Send(Reports.Report("0", Types, Types, 10, 20));
        osd.Send(new MCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]), transaction: 1);
        await osd.ReceiveAsync<MCommandReply>();

        var counters = scene.Server.Counters;
        Assert.Equal((1, 1, 1), (counters.Reports, counters.Commands, counters.FailedCommands));
    }

    [Fact]
    public async Task A_daemon_that_reports_under_another_name_is_disconnected_ignored_and_logged_once()
    {
        await using var scene = await ServerScene.StartAsync();
        await scene.OpenOsdAsync(0);
        var liar = scene.Connect(EntityType.Osd, "1");
        for (var attempt = 0; attempt < 3; attempt++)
        {
            liar.Open().Send(Reports.Open("0"));
            await liar.UntilClosedAsync();
        }

        Assert.Equal("osd.0", Assert.Single(scene.Index.Daemons).Key.ToString());
        Assert.Single(scene.Log, static line => line.Contains("not allowed to report as osd.0", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Values_that_do_not_match_their_schema_close_only_that_connection()
    {
        await using var scene = await ServerScene.StartAsync();
        var right = await scene.OpenOsdAsync(0);
        var wrong = await scene.OpenOsdAsync(1);

        wrong.Send(Reports.Report("1", [Types[0]], Types, 5));
        await wrong.UntilClosedAsync();
        right.Send(Reports.Report("0", Types, Types, 10, 20));

        await UntilAsync(scene, static counters => counters["osd.op_r"].Latest()?.Value == 10);
        Assert.Single(scene.Log, static line => line.Contains("Protocol error from osd.1", StringComparison.Ordinal));
        Assert.Empty(scene.Index.Find(new DaemonKey("osd", "1"))!.Counters.Where(static counter => counter.Value.Latest() is not null));
    }

    [Fact]
    public async Task Reports_that_arrive_in_quick_succession_keep_their_own_contents()
    {
        const int Osds = 4, Rounds = 25, Pgs = 5;
        await using var scene = await ServerScene.StartAsync();
        var peers = await Task.WhenAll(Enumerable.Range(0, Osds).Select(scene.OpenOsdAsync));

        foreach (var round in Enumerable.Range(0, Rounds))
        {
            foreach (var (osd, peer) in peers.Index())
            {
                peer.Send(new MPGStats
                {
                    PgStats = Enumerable.Range(0, Pgs).ToDictionary(
                        static seed => new PgId(1, (uint)seed),
                        seed => new PgStat
                        {
                            Up = [osd, round],
                            Acting = [osd, seed],
                            Stats = ObjectStatSum.Of((ObjectStat.Writes, (100 * osd) + round))
                        }),
                });
            }
        }

        var next = new int[Osds];
        for (var i = 0; i < Osds * Rounds; i++)
        {
            var (osd, report) = await scene.Stats.Reader.ReadAsync(TestContext.Current.CancellationToken);
            var round = next[osd]++;
            Assert.Equal(Pgs, report.PgStats.Count);
            Assert.All(report.PgStats, group => Assert.Equal(
                (osd, round, osd, group.Key.Seed, (100 * osd) + round),
                (group.Value.Up[0], group.Value.Up[1], group.Value.Acting[0], (uint)group.Value.Acting[1],
                    group.Value.Stats[ObjectStat.Writes])));
        }
    }

    [Fact]
    public async Task A_daemon_whose_connection_flaps_is_one_daemon_with_its_last_values()
    {
        await using var scene = await ServerScene.StartAsync();
        var osd = scene.Connect(EntityType.Osd, "0");
        for (var round = 1; round <= 50; round++)
        {
            osd.Open().Send(Reports.Open("0"));
            await osd.ReceiveAsync<MMgrConfigure>();
            osd.Send(Reports.Report("0", Types, Types, (ulong)round, 0));
            await UntilAsync(
                scene, counters => counters.TryGetValue("osd.op_r", out var counter) && counter.Latest()?.Value == (ulong)round);
            osd.Leave();
            await osd.UntilClosedAsync();
        }

        Assert.Single(scene.Index.Daemons);
        Assert.Equal(20, scene.Index.Find(new DaemonKey("osd", "0"))!.Counters["osd.op_r"].Samples().Length);
        await Eventually.SeeAsync(
            () => scene.Connections.Count, static count => count == 0, "all connections are gone", TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Garbage_on_many_connections_is_discarded_and_reports_continue()
    {
        await using var scene = await ServerScene.StartAsync();
        var osd = await scene.OpenOsdAsync(0);
        var random = new Random(7);
        var nonsense = new byte[256 * 1024];
        for (var attacker = 0; attacker < 40; attacker++)
        {
            random.NextBytes(nonsense);
            await using var connection = await scene.Network.ConnectAsync(scene.Address, TestContext.Current.CancellationToken);
            var written = await connection.Transport.Output.WriteAsync(
                nonsense.AsMemory(0, random.Next(1, nonsense.Length)), TestContext.Current.CancellationToken);
            Assert.False(written.IsCanceled);
        }

        osd.Send(Reports.Report("0", Types, Types, 10, 20));

        await UntilAsync(scene, static counters => counters["osd.op_r"].Latest()?.Value == 10);
        Assert.Single(scene.Index.Daemons);
    }

    [Fact]
    public async Task PG_stats_are_accepted_only_from_the_OSD_that_the_ticket_names()
    {
        await using var scene = await ServerScene.StartAsync();
        var osd = await scene.OpenOsdAsync(3);
        var mds = scene.Connect(EntityType.Mds, "m").Open();

        mds.Send(new MPGStats());
        await mds.UntilClosedAsync();
        osd.Send(new MPGStats { Epoch = 9 });
        var (who, report) = await scene.Stats.Reader.ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal((3, 9U), (who, report.Epoch));
        Assert.False(scene.Stats.Reader.TryRead(out _));
    }

    [Fact]
    public async Task The_close_message_of_a_daemon_is_echoed_back()
    {
        await using var scene = await ServerScene.StartAsync();
        var osd = await scene.OpenOsdAsync(0);

        osd.Send(new MMgrClose("0", ""));

        Assert.Equal("0", (await osd.ReceiveAsync<MMgrClose>()).Message.DaemonName);
        Assert.Equal(0, scene.Index.Connected);
    }

    [Fact]
    public async Task A_reply_has_the_transaction_id_and_message_format_of_its_command()
    {
        await using var scene = await ServerScene.StartAsync();
        var client = scene.Connect(EntityType.Client, "admin").Open();

        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"fs status\"}"]), 7);
        client.Send(new MCommand(Guid.Empty, ["{\"prefix\":\"pg stat\"}"]), 8);
        client.Send(new MMgrCommand(Guid.Empty, ["not json"]), 9);

        var (first, firstTransaction) = await client.ReceiveAsync<MMgrCommandReply>();
        var (second, secondTransaction) = await client.ReceiveAsync<MCommandReply>();
        var (third, _) = await client.ReceiveAsync<MMgrCommandReply>();
        Assert.Equal((7UL, "fs status"), (firstTransaction, System.Text.Encoding.UTF8.GetString(first.Data.Span)));
        Assert.Equal((8UL, "pg stat"), (secondTransaction, System.Text.Encoding.UTF8.GetString(second.Data.Span)));
        Assert.Equal(-Errno.Invalid, third.Result);
    }

    /// <summary>Monitors pass on the commands that clients send to them, and have no caps of their own.</summary>
    [Theory]
    [InlineData(EntityType.Client, "reader:allow r", "r", true)]
    [InlineData(EntityType.Client, "reader:allow r", "rw", false)]
    [InlineData(EntityType.Client, "nobody:", "r", false)]
    [InlineData(EntityType.Monitor, ":", "rw", true)]
    public async Task A_caller_is_limited_by_its_ticket_caps_and_a_monitor_is_unrestricted(
        EntityType type, string name, string needs, bool allowed)
    {
        await using var scene = await ServerScene.StartAsync();
        scene.Reply = (request, _) => Task.FromResult(CommandResult.Success(
            request.Caller.IsAllowed(new CommandPermission("m", request.Prefix, new Dictionary<string, string>(), needs)).ToString()));
        var client = scene.Connect(type, name).Open();

        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]));

        Assert.Equal(
            allowed.ToString(), System.Text.Encoding.UTF8.GetString((await client.ReceiveAsync<MMgrCommandReply>()).Message.Data.Span));
    }

    [Fact]
    public async Task A_monitor_may_forward_any_command()
    {
        await using var scene = await ServerScene.StartAsync();
        scene.Reply = (request, _) => Task.FromResult(CommandResult.Success(
            request.Caller.IsAllowed(new CommandPermission("", request.Prefix, new Dictionary<string, string>(), "rw")).ToString()));
        var monitor = scene.Connect(EntityType.Monitor, "a:").Open();

        monitor.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"osd df\"}"]));

        Assert.Equal("True", System.Text.Encoding.UTF8.GetString((await monitor.ReceiveAsync<MMgrCommandReply>()).Message.Data.Span));
    }

    [Fact]
    public async Task Commands_over_the_connection_limit_are_refused_until_a_slot_is_free()
    {
        await using var scene = await ServerScene.StartAsync(new DaemonServerOptions { CommandsPerConnection = 2 });
        var gate = new TaskCompletionSource<CommandResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        scene.Reply = (_, _) => gate.Task;
        var client = scene.Connect(EntityType.Client, "admin").Open();
        for (ulong transaction = 1; transaction <= 3; transaction++)
        {
            client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]), transaction);
        }

        var (refused, number) = await client.ReceiveAsync<MMgrCommandReply>();
        Assert.Equal((3UL, -Errno.TryAgain), (number, refused.Result));
        gate.SetResult(CommandResult.Success("done"));
        await client.ReceiveAsync<MMgrCommandReply>();
        await client.ReceiveAsync<MMgrCommandReply>();
        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]), 4);
        Assert.Equal(4UL, (await client.ReceiveAsync<MMgrCommandReply>()).Transaction);
    }

    [Fact]
    public async Task A_client_at_its_limit_may_send_the_next_command_as_soon_as_it_has_a_reply()
    {
        await using var scene = await ServerScene.StartAsync(new DaemonServerOptions { CommandsPerConnection = 1 });
        scene.Reply = static (_, _) => Task.Run(static () => CommandResult.Success("done"));
        var client = scene.Connect(EntityType.Client, "admin").Open();

        for (ulong transaction = 1; transaction <= 200; transaction++)
        {
            client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]), transaction);

            Assert.Equal(0, (await client.ReceiveAsync<MMgrCommandReply>()).Message.Result);
        }
    }

    [Fact]
    public async Task A_command_that_throws_gets_an_error_reply_and_the_server_keeps_running()
    {
        await using var scene = await ServerScene.StartAsync();
        scene.Reply = static (_, _) => throw new InvalidOperationException("planted");
        var client = scene.Connect(EntityType.Client, "admin").Open();

        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]));

        var (reply, _) = await client.ReceiveAsync<MMgrCommandReply>();
        Assert.Equal(-Errno.InputOutput, reply.Result);
        Assert.Contains("planted", reply.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopping_server_sends_no_reply_so_that_clients_retry_on_the_next_manager()
    {
        await using var scene = await ServerScene.StartAsync();
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        scene.Reply = async (_, cancellationToken) =>
        {
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var ending = cancellationToken.Register(ended.SetResult);
            hasBegun.SetResult();
            await ended.Task;
            return CommandResult.Failure(Errno.Canceled, "the caller went away"); // What a module's command comes to.
        };
        var client = scene.Connect(EntityType.Client, "admin").Open();
        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]), 1);
        await hasBegun.Task;

        await scene.Server.DisposeAsync();
        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"x\"}"]), 2);
        client.Send(new MMgrOpen("a", "rgw", false, null, null, null, null)); // Is answered, and after them.

        await client.ReceiveAsync<MMgrConfigure>();
    }

    [Fact]
    public async Task Connected_daemons_are_notified_when_the_report_configuration_changes()
    {
        await using var scene = await ServerScene.StartAsync();
        var osd = await scene.OpenOsdAsync(0);

        scene.Server.Configure(new DaemonServerOptions { StatsPeriod = TimeSpan.FromSeconds(1), StatsThreshold = 0 }, scene.Connections);

        var (configured, _) = await osd.ReceiveAsync<MMgrConfigure>();
        Assert.Equal((1U, 0U), (configured.StatsPeriodSeconds, configured.StatsThreshold));
    }

    private static Task<IReadOnlyDictionary<string, PerfCounter>> UntilAsync(
        ServerScene scene, Func<IReadOnlyDictionary<string, PerfCounter>, bool> isRight) =>
        Eventually.SeeAsync(
            () => scene.Index.Find(new DaemonKey("osd", "0"))!.Counters,
            counters => counters.Count > 0 && isRight(counters),
            "osd.0 has reported",
            TestContext.Current.CancellationToken);
}
