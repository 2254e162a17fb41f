using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Log;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>The work of the monitors when hundreds of OSDs start or fail together.</summary>
public sealed class OsdStormTests
{
    private const long MessagesPerStep = StepBudget.BytesPerStep / StepBudget.BytesPerMessage;

    [Fact]
    public void Failed_hosts_take_one_epoch_and_their_reporters_get_replies_in_bounded_steps()
    {
        var osds = new ManyOsds(200).BootAll();
        var (epoch, election) = (osds.Map.Epoch, osds.Cluster.Leader.Context.ElectionEpoch);
        var maxSent = 0;
        osds.Cluster.OnStep = (_, effects) => maxSent = Math.Max(maxSent, effects.OfType<MonitorEffect.Send>().Count());

        for (var target = 140; target < 200; target++)
        {
            for (var reporter = 0; reporter < 100; reporter++)
            {
                osds.ReportFailure(reporter, target);
            }
        }

        osds.Rest();
        Assert.Equal(Enumerable.Range(0, 140), Enumerable.Range(0, 200).Where(osds.Map.IsUp));
        Assert.Equal((epoch + 1, election), (osds.Map.Epoch, osds.Cluster.Leader.Context.ElectionEpoch));
        Assert.All(osds.Osds.Take(100), static reporter => Assert.InRange(reporter.All<MOSDMap>().Count, 60, 61));
        Assert.InRange(maxSent, 1, MessagesPerStep + 100);
        var log = osds.Cluster.Leader.Service<LogService>().Recent;
        Assert.Single(log, static entry => entry.Message.StartsWith("osd.150 failed", StringComparison.Ordinal));
    }

    [Fact]
    public void Reports_mark_no_more_OSDs_down_than_mon_osd_min_up_ratio_allows()
    {
        var osds = new ManyOsds(100).BootAll();

        for (var target = 0; target < 99; target++)
        {
            osds.ReportFailure(99, target);
            osds.ReportFailure(0, target);
        }

        osds.Rest();
        Assert.Equal(29, Enumerable.Range(0, 100).Count(osds.Map.IsUp));
    }

    [Fact]
    public void OSDs_that_restart_in_the_same_CRUSH_location_send_only_their_boot_to_the_leader()
    {
        var osds = new ManyOsds(120);
        var epoch = osds.Map.Epoch;
        List<Message> betweenMonitors = [];
        osds.Cluster.OnStep = (_, effects) =>
            betweenMonitors.AddRange(effects.OfType<MonitorEffect.SendToMonitor>().Select(static send => send.Message));

        for (var id = 0; id < 120; id++)
        {
            Assert.Equal(0, osds.Osds[id].Run(new { prefix = "osd crush set-device-class", @class = "hdd", ids = new[] { $"{id}" } }).Code);
            string[] args = [$"host={ManyOsds.HostOf(id)}", "root=default"];
            Assert.Equal(0, osds.Osds[id].Run(new { prefix = "osd crush create-or-move", id, weight = 1.0, args }).Code);
            osds.SendBoot(id);
        }

        osds.Rest();
        Assert.Equal(epoch + 1, osds.Map.Epoch);
        Assert.All(osds.Osds, osd => Assert.Contains(osds.Map.Epoch, osd.All<MOSDMap>()[0].Incrementals.Keys));
        Assert.Equal(80, betweenMonitors.OfType<MForward>().Count(static forward => forward.Request.Type == MessageType.OsdBoot));
        Assert.DoesNotContain(betweenMonitors, static message => message is MForward { Request.Type: MessageType.MonCommand });
        Assert.DoesNotContain(betweenMonitors, static message => message is MRoute { Reply: not null });
    }

    [Fact]
    public void A_peon_gives_an_OSD_the_same_replies_as_the_leader_gives_an_administrator()
    {
        var osds = new ManyOsds(40);
        object[] commands =
        [
            new { prefix = "osd crush set-device-class", @class = "hdd", ids = new[] { "1" } },
            new { prefix = "osd crush set-device-class", @class = "ssd", ids = new[] { "1" } },
            new { prefix = "osd crush create-or-move", id = 1, weight = 2.0, args = new[] { "host=h0", "root=default" } },
            new { prefix = "osd crush create-or-move", id = 99, weight = 2.0, args = new[] { "host=h0" } },
        ];

        Assert.All(commands, command => Assert.Equal(osds.Admin.Run(command), osds.Osds[1].Run(command)));

        var move = new { prefix = "osd crush create-or-move", id = 1, weight = 2.0, args = new[] { "host=h1" } };
        Assert.Equal(0, osds.Osds[1].Run(move).Code);
        Assert.Contains("osd.1\n", osds.Admin.Run("osd crush ls", "node", "h1").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void An_epoch_keeps_the_CRUSH_map_that_every_monitor_has_and_equals_the_stored_map()
    {
        var osds = new ManyOsds(40);
        var services = osds.Cluster.Monitors.Values.Select(static monitor => monitor.Service<OsdMapService>()).ToList();
        var before = services.Select(static service => service.Map.Client.Crush).ToList();

        osds.BootAll();

        Assert.All(services, (service, rank) =>
        {
            Assert.Same(before[rank], service.Map.Client.Crush);
            var features = OsdReleases.Encoding(service.Map.Daemons.RequireOsdRelease);
            Assert.Equal(service.GetFull(osds.Map.Epoch), WireWriter.Encode(service.Map, features));
        });
    }

    [Fact]
    public void A_large_epoch_is_sent_to_each_peon_only_once()
    {
        var osds = new ManyOsds(200).BootAll();
        long sent = 0;
        osds.Cluster.OnStep = (_, effects) => sent += effects.OfType<MonitorEffect.SendToMonitor>()
            .Select(static send => send.Message).OfType<MMonPaxos>()
            .SelectMany(static paxos => paxos.Values.Values).Sum(static bytes => bytes.Length);

        osds.RunAll([new { prefix = "osd set", key = "noout" }]);

        var size = osds.Service.GetFull(osds.Map.Epoch)!.Length;
        Assert.InRange(sent, 2 * size, 3 * size);
        Assert.All(osds.Cluster.Monitors.Values, monitor => Assert.Equal(osds.Map.Crc, monitor.Service<OsdMapService>().Map.Crc));
    }

    [Fact]
    public void A_failure_report_allocates_no_more_in_a_large_cluster_than_in_a_small_one()
    {
        static long BytesPerReport(int size)
        {
            var osds = new ManyOsds(size).BootAll();
            osds.RunAll([new { prefix = "osd set", key = "nodown" }]);
            osds.ReportFailure(0, size - 1);
            osds.Rest();
            for (var reporter = 0; reporter < 60; reporter += 3)
            {
                osds.ReportFailure(reporter, size - 2);
            }

            var before = Allocations.OfThisThread();
            osds.Cluster.Settle();
            return (Allocations.OfThisThread() - before) / 20;
        }

        var small = BytesPerReport(80);
        Assert.InRange(BytesPerReport(400), 1, small * 6 / 5);
    }

    [Fact]
    public void Under_pressure_each_step_serves_one_waiting_request_and_the_order_of_a_client_is_kept()
    {
        var cluster = new TestQuorum(3).Start();
        var client = cluster.Connect("b");
        var subscribers = Enumerable.Range(0, 5).Select(_ => cluster.Connect("a")).ToList();
        subscribers.ForEach(static subscriber => subscriber.Subscribe("kv:k"));
        cluster.Leader.Core.Pressure = new Overloaded();
        var maxReplies = 0;
        var allReplies = 0;
        cluster.OnStep = (monitor, effects) =>
        {
            var replies = effects.Count(static effect => effect is MonitorEffect.SendToMonitor { Message: MRoute });
            (maxReplies, allReplies) = (Math.Max(maxReplies, replies), allReplies + replies);
        };

        var asked = Enumerable.Range(0, 30).Select(i => client.Ask(new { prefix = "config-key set", key = "k", val = $"{i}" })).ToList();
        cluster.Until(() => asked.TrueForAll(id => client.Reply(id) is { Result: 0 }));
        cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal((1, 30), (maxReplies, allReplies));
        Assert.Equal("29", client.Run("config-key get", "key", "k").Output);
        Assert.All(subscribers, static subscriber =>
            Assert.Equal("29"u8.ToArray(), subscriber.All<Wire.Messages.Mon.MKVData>()[^1].Values["k"]));
    }

    [Fact]
    public void Replies_fill_only_their_share_of_a_connection_and_none_is_lost()
    {
        var lane = new RequestLane();
        List<Message> sent = [];
        var replies = Enumerable.Range(0, LeaderForwarder.MaxInFlight).Select(static id => new MRoute((ulong)id, null, 0)).ToList();
        replies.ForEach(lane.Add);

        lane.Drain(held: 0, static _ => false);
        lane.Drain(held: 24, Send);
        Assert.Equal(RequestLane.Share - 24, sent.Count);

        while (!lane.IsEmpty)
        {
            lane.Drain(held: 0, Send);
        }

        Assert.Equal(replies, sent);

        bool Send(Message message)
        {
            sent.Add(message);
            return true;
        }
    }

    private sealed class Overloaded : ILoopPressure
    {
        public bool IsStepOverdue => true;

        public bool HasMonitorInputs => true;

        public bool HasClientInputs => false;

        public bool IsCongested(long connection) => false;
    }
}
