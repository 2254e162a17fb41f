using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>What a peon has under way to its leader.</summary>
public sealed class LeaderForwarderTests
{
    private readonly MonitorContext _peon;
    private readonly LeaderForwarder _forwarder;
    private long _connections;

    public LeaderForwarderTests()
    {
        var now = UTime.Zero;
        var map = MonitorMkfs.NewMap(TestQuorum.Fsid, KeyType.Aes, now);
        map = MonitorMkfs.Add(MonitorMkfs.Add(map, "a", TestQuorum.Address(0), now), "b", TestQuorum.Address(1), now);
        _peon = new MonitorContext("b", new MonitorOptions(), new MemoryMonitorStore(), static bytes => bytes.Clear())
        {
            MonMap = map,
            Rank = 1,
            Leader = 0,
            Quorum = [0, 1],
        };
        _forwarder = new LeaderForwarder(_peon);
    }

    private List<MForward> Sent =>
        [.. _peon.Effects.OfType<MonitorEffect.SendToMonitor>().Select(static send => send.Message).OfType<MForward>()];

    [Fact]
    public void Forwarded_requests_in_flight_are_limited_and_the_rest_follow_as_replies_arrive()
    {
        const int Requests = 10_000;
        for (var i = 0; i < Requests; i++)
        {
            _forwarder.Forward(Request(new MMonCommand(0, TestQuorum.Fsid, ["{}"])));
        }

        Assert.Equal(LeaderForwarder.MaxInFlight, Sent.Count);
        for (var i = 0; i < Requests; i++)
        {
            var forward = (MForward)((MonitorEffect.SendToMonitor)_peon.Effects[i]).Message;
            _forwarder.OnRoute(new MRoute(forward.ForwardId, null, 0));
        }

        Assert.Equal(Requests, Sent.Count);
    }

    [Fact]
    public void Failure_reports_without_a_reply_do_not_block_forwarded_commands()
    {
        for (var i = 0; i < LeaderForwarder.MaxInFlight; i++)
        {
            _forwarder.Forward(Request(new MOSDFailure(1, TestQuorum.Fsid, i, TestQuorum.Address(9), 1, OsdFailureFlags.Failed, 30)));
        }

        _forwarder.Forward(Request(new MMonCommand(0, TestQuorum.Fsid, ["{}"])));

        Assert.Equal(MessageType.MonCommand, Sent[^1].Request.Type);
    }

    private MonitorOperation Request(Message message)
    {
        var session = new MonitorSession(
            ++_connections, new EntityName(EntityType.Client, "x"), 4100, TestQuorum.Address(7), EntityAddress.None, Features.Default,
            MonitorCaps.AllowAll);
        _peon.Add(session);
        return new MonitorOperation(session, message, 1);
    }
}
