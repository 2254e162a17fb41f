using System.Text;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class SessionTests
{
    private const string Status = "{\"prefix\":\"status\"}";

    private static readonly TimeSpan Later = TimeSpan.FromMinutes(5);

    [Fact]
    public void A_client_is_connected_once_it_has_the_monmap_and_the_configuration()
    {
        var harness = new MachineHarness().Step(new MonitorClientInput.Started()).Open(1);
        Assert.Equal(["config", "monmap"], harness.Sent.OfType<MMonSubscribe>().Single().Wanted.Keys.Order());

        harness.Receive(1, new MConfig(new Dictionary<string, string> { ["a"] = "b" }));
        Assert.DoesNotContain(harness.Last, static effect => effect is MonitorClientEffect.Connected);
        harness.Receive(1, new MMonMap(MachineHarness.Map(1)));

        Assert.Contains(harness.Last, static effect => effect is MonitorClientEffect.Connected);
    }

    [Fact]
    public void A_daemon_is_connected_only_once_it_has_its_rotating_keys()
    {
        var harness = new MachineHarness(
            change: static options => options with { RotatingService = EntityType.Manager }, name: new EntityName(EntityType.Manager, "x"));
        harness.Step(new MonitorClientInput.Started()).Open(1);
        Assert.Single(harness.Sent.OfType<MAuth>());

        harness.Receive(1, new MMonMap(MachineHarness.Map(1))).Receive(1, new MConfig(new Dictionary<string, string>()));
        Assert.DoesNotContain(harness.Last, static effect => effect is MonitorClientEffect.Connected);
        harness.Receive(1, harness.Rotating(EntityType.Manager));

        Assert.Contains(harness.Last, static effect => effect is MonitorClientEffect.Connected);
        Assert.Equal(3, harness.Last.OfType<MonitorClientEffect.RotatingKeysChanged>().Single().Keys.Keys.Count);
    }

    [Fact]
    public void A_command_waits_for_the_monmap_and_is_resent_with_the_same_id_after_a_reconnect()
    {
        var harness = new MachineHarness().Step(new MonitorClientInput.Started()).Open(1);
        harness.Step(new MonitorClientInput.CommandGiven(7, Status, Encoding.ASCII.GetBytes("in"), Later));
        Assert.Empty(harness.Sent.OfType<MMonCommand>());

        harness.Receive(1, new MMonMap(MachineHarness.Map(1)));
        AssertSent();
        harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2);
        AssertSent();
        harness.Receive(2, new MMonCommandAck(0, 0, "fine", [Status]) { Data = Encoding.ASCII.GetBytes("out") }, transactionId: 7);

        var reply = harness.Last.OfType<MonitorClientEffect.Replied>().Single();
        Assert.Equal((7UL, 0, "fine", "out"), (reply.Id, reply.Result.Code, reply.Result.Status, reply.Result.OutputText));
        harness.Close(2).Pass(TimeSpan.FromSeconds(1)).Open(3);
        Assert.Empty(harness.Sent.OfType<MMonCommand>());

        void AssertSent()
        {
            var sent = harness.Last.OfType<MonitorClientEffect.Send>().Single(static send => send.Message is MMonCommand);
            var command = (MMonCommand)sent.Message;
            Assert.Equal(
                (7UL, MachineHarness.Fsid, Status, "in"),
                (sent.TransactionId, command.Fsid, command.Command[0], Encoding.ASCII.GetString(command.Data.Span)));
        }
    }

    [Fact]
    public void A_command_without_a_reply_times_out_whether_or_not_the_client_is_connected()
    {
        var harness = new MachineHarness().Step(new MonitorClientInput.Started());
        harness.Step(new MonitorClientInput.CommandGiven(1, Status, default, TimeSpan.FromSeconds(2)));
        harness.Close(1, CloseKind.ConnectionRefused).Pass(TimeSpan.FromSeconds(2));
        var lost = harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result;
        Assert.Equal(-Errno.TimedOut, lost.Code);
        Assert.Contains("it broke", lost.Status, StringComparison.Ordinal);

        harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.CommandGiven(2, Status, default, TimeSpan.FromSeconds(9)));
        harness.Pass(TimeSpan.FromSeconds(9));

        Assert.Contains(
            "not responding", harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public void Commands_over_the_limit_fail_with_EAGAIN_and_a_cancelled_one_frees_its_slot()
    {
        var harness = new MachineHarness(change: static options => options with { CommandLimit = 2 }).Connect();
        harness.Step(new MonitorClientInput.CommandGiven(1, Status, default, Later));
        harness.Step(new MonitorClientInput.CommandGiven(2, Status, default, Later));

        harness.Step(new MonitorClientInput.CommandGiven(3, Status, default, Later));
        Assert.Equal(-Errno.TryAgain, harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result.Code);
        harness.Step(new MonitorClientInput.Abandoned(1));
        harness.Step(new MonitorClientInput.CommandGiven(4, Status, default, Later));

        Assert.Single(harness.Sent.OfType<MMonCommand>());
    }

    [Fact]
    public void A_reply_to_an_abandoned_command_is_ignored()
    {
        var harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.CommandGiven(1, Status, default, Later)).Step(new MonitorClientInput.Abandoned(1));

        harness.Receive(1, new MMonCommandAck(0, 0, "", [Status]), transactionId: 1);

        Assert.Empty(harness.Last);
    }

    [Fact]
    public void Version_requests_are_resent_after_a_reconnect()
    {
        var harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.VersionAsked(5, "osdmap", Later));
        Assert.Equal(new MMonGetVersion(5, "osdmap"), harness.Sent.Single());

        harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2);
        Assert.Single(harness.Sent.OfType<MMonGetVersion>());
        harness.Receive(2, new MMonGetVersionReply(5, 30, 1));

        Assert.Equal(new MonitorClientEffect.VersionReceived(5, 30, 1), harness.Last.Single());
    }

    [Fact]
    public void Closing_completes_all_pending_requests()
    {
        var harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.CommandGiven(1, Status, default, Later)).Step(new MonitorClientInput.Stopped());

        Assert.Equal(-Errno.NotConnected, harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result.Code);
        Assert.Single(harness.Last.OfType<MonitorClientEffect.Close>());
        harness.Step(new MonitorClientInput.CommandGiven(2, Status, default, Later));
        Assert.Equal(-Errno.NotConnected, harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result.Code);
    }

    [Fact]
    public void Subscriptions_resume_from_their_last_version_after_a_reconnect()
    {
        var harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.SubscriptionWanted("mgrmap", 0, Once: false));
        harness.Step(new MonitorClientInput.SubscriptionWanted("osdmap", 0, Once: true));
        harness.Step(new MonitorClientInput.SubscriptionWanted("fsmap", 0, Once: false));
        harness.Step(new MonitorClientInput.SubscriptionDropped("fsmap"));
        harness.Receive(1, new MMgrMap(new MgrMap { Epoch = 12 }));

        harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2);

        var wanted = harness.Sent.OfType<MMonSubscribe>().Single().Wanted;
        Assert.Equal(
            [
                KeyValuePair.Create("config", new Subscription(0)), KeyValuePair.Create("mgrmap", new Subscription(13)),
                KeyValuePair.Create("monmap", new Subscription(2)),
                KeyValuePair.Create("osdmap", new Subscription(0, SubscriptionFlags.Once)),
            ],
            wanted.OrderBy(static pair => pair.Key, StringComparer.Ordinal));
    }

    [Fact]
    public void An_older_manager_map_is_ignored_but_an_empty_one_is_delivered()
    {
        var harness = new MachineHarness().Connect();
        harness.Receive(1, new MMgrMap(new MgrMap { Epoch = 12 }));
        Assert.Single(harness.Last);

        Assert.Empty(harness.Receive(1, new MMgrMap(new MgrMap { Epoch = 11 })).Last);
        Assert.Single(harness.Receive(1, new MMgrMap(new MgrMap())).Last);
    }

    [Theory]
    [InlineData(true, 0UL)]
    [InlineData(false, 10UL)]
    public void After_a_reconnect_all_keys_are_requested_again_unless_the_full_list_has_arrived(bool isIncremental, ulong start)
    {
        var harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.SubscriptionWanted("kv:mgr/", 0, Once: false));
        harness.Receive(1, new MKVData(8, "mgr/", isIncremental, new OrderedDictionary<string, byte[]?>()));
        harness.Receive(1, new MKVData(9, "mgr/", true, new OrderedDictionary<string, byte[]?>()));

        harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2);

        Assert.Equal(start, harness.Sent.OfType<MMonSubscribe>().Single().Wanted["kv:mgr/"].Start);
    }

    [Fact]
    public void Only_one_log_level_is_subscribed_to_at_a_time()
    {
        var harness = new MachineHarness().Connect();
        harness.Step(new MonitorClientInput.SubscriptionWanted("log-info", 0, Once: false));
        harness.Step(new MonitorClientInput.SubscriptionWanted("log-debug", 0, Once: false));
        harness.Receive(1, new MLog(41, MachineHarness.Fsid, []));

        harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2);

        var wanted = harness.Sent.OfType<MMonSubscribe>().Single().Wanted;
        Assert.Equal(42UL, wanted["log-debug"].Start);
        Assert.DoesNotContain("log-info", wanted.Keys);
    }

    [Fact]
    public void Messages_are_queued_until_a_session_opens_and_the_oldest_are_dropped()
    {
        var harness = new MachineHarness(change: static options => options with { MessageLimit = 2 });
        harness.Step(new MonitorClientInput.Started());
        foreach (var epoch in (ulong[])[1, 2, 3])
        {
            harness.Step(new MonitorClientInput.MessageGiven(new MOSDAlive(epoch, 1)));
        }

        harness.Open(1);

        Assert.Equal([2UL, 3UL], harness.Sent.OfType<MOSDAlive>().Select(static alive => alive.PaxosVersion));
        harness.Step(new MonitorClientInput.MessageGiven(new MOSDAlive(4, 1)));
        Assert.Single(harness.Sent);
    }

    [Fact]
    public void The_null_map_that_dismisses_a_manager_does_not_keep_later_maps_out()
    {
        var harness = new MachineHarness().Connect();
        harness.Receive(1, new MMgrMap(new MgrMap { Epoch = 12 }));

        var dismissal = Assert.Single(harness.Receive(1, new MMgrMap(new MgrMap { Epoch = uint.MaxValue })).Last);
        Assert.IsType<MonitorEvent.ManagerDismissed>(Assert.IsType<MonitorClientEffect.Happened>(dismissal).Event);
        Assert.Single(harness.Receive(1, new MMgrMap(new MgrMap { Epoch = 13 })).Last);
    }

    [Fact]
    public void Only_the_latest_full_state_message_is_queued_for_a_session()
    {
        var harness = new MachineHarness();
        harness.Step(new MonitorClientInput.Started());
        foreach (var epoch in (ulong[])[1, 2, 3])
        {
            harness.Step(new MonitorClientInput.MessageGiven(new MOSDAlive(epoch, 1), ReplacesEarlier: true));
            harness.Step(new MonitorClientInput.MessageGiven(new MMonGetVersion(epoch, "osdmap")));
        }

        harness.Open(1);

        Assert.Equal([3UL], harness.Sent.OfType<MOSDAlive>().Select(static alive => alive.PaxosVersion));
        Assert.Equal(3, harness.Sent.OfType<MMonGetVersion>().Count());
    }

    [Fact]
    public void Lines_for_the_cluster_log_are_numbered_batched_and_kept_until_the_monitors_have_them()
    {
        var harness = new MachineHarness().Connect();
        Log("one");
        Assert.Equal(["1 one"], Lines());
        Log("two");
        Log("three");
        Assert.Empty(Lines());

        harness.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(["2 two", "3 three"], Lines());
        harness.Receive(1, new MLogAck(MachineHarness.Fsid, 1, "cluster")).Pass(TimeSpan.FromSeconds(4)).Close(1).Open(2);
        Assert.Equal(["2 two", "3 three"], Lines());
        harness.Receive(2, new MLogAck(MachineHarness.Fsid, 3, "cluster")).Pass(TimeSpan.FromSeconds(60));
        Assert.Empty(Lines());

        void Log(string text) => harness.Step(new MonitorClientInput.Logged(LogLevel.Information, "cluster", text));
        IEnumerable<string> Lines() =>
            harness.Sent.OfType<MLog>().SelectMany(static log => log.Entries).Select(static line => $"{line.Sequence} {line.Message}");
    }

    [Fact]
    public void A_full_log_queue_drops_the_oldest_lines_and_reports_how_many()
    {
        var harness = new MachineHarness(change: static options => options with { LogLimit = 3 });
        for (var line = 1; line <= 5; line++)
        {
            harness.Step(new MonitorClientInput.Logged(LogLevel.Information, "cluster", $"line {line}"));
        }

        harness.Connect();
        harness.Pass(TimeSpan.FromSeconds(20));

        var lines = harness.Sent.OfType<MLog>().SelectMany(static log => log.Entries).ToList();
        Assert.Contains(
            lines, static line => line.Message.StartsWith("2 log lines of client.admin were dropped", StringComparison.Ordinal));
        Assert.Contains(lines, static line => line.Message == "line 5");
    }

    [Fact]
    public void Control_characters_do_not_reach_the_cluster_log()
    {
        var harness = new MachineHarness().Connect();

        harness.Step(new MonitorClientInput.Logged(LogLevel.Warning, "cluster", "a\u001b[2J\nforged"));

        Assert.Equal("a?[2J\n    forged", Assert.Single(harness.Sent.OfType<MLog>().Single().Entries).Message);
    }
}
