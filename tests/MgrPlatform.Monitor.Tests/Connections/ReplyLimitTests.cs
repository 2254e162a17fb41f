using System.Security.Cryptography;
using System.Threading.Channels;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Monitor.Tests.Connections;

public sealed class ReplyLimitTests
{
    private const int Messages = 20;
    private const int Limit = 512 * 1024;
    private readonly MemoryTransport _network = new();

    [Theory]
    [InlineData(EntityType.Manager, Limit, true)]
    [InlineData(EntityType.Client, Limit, false)]
    [InlineData(EntityType.Client, 10, true)]
    public async Task Only_a_manager_may_exceed_the_limit_with_more_than_one_message(EntityType keyType, int otherSize, bool staysConnected)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var connected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var inbox = new ClientInbox(8, 1024, 8, () => connected.TrySetResult());
        var connections = Handler(Channel.CreateUnbounded<MonitorInput>(), inbox);
        await using var monitor = Endpoint(EntityType.Monitor);
        var accept = new AcceptOptions(static () => new NoneServerAuthenticator(static _ => 7), static _ => PeerPolicy.Lossy, connections);
        var address = await monitor.ListenAsync([ConnectedMonitor.AddressOf(0).Msgr2!.EndPoint!], accept, timeout.Token);

        // The peer stops reading when this channel is full.
        var received = Channel.CreateBounded<MonitorInput>(1);
        await using var peer = Endpoint(keyType);
        var options = new ConnectOptions(
            EntityType.Monitor,
            PeerPolicy.Lossy,
            () => new NoneClientAuthenticator(new EntityName(keyType, "x"), 0),
            Handler(received, inbox));
        peer.Connect(address, options with { Tag = "monitor", Modes = [ConnectionMode.Crc] });
        await connected.Task.WaitAsync(timeout.Token);
        Assert.True(inbox.TryTake(out var input));
        var ready = Assert.IsType<MonitorInput.ClientReady>(input);

        for (var i = 0; i < Messages; i++)
        {
            var value = new byte[i == 1 ? 4 * Limit : otherSize];
            var keys = new MKVData(1, "mgr/", Incremental: false, new Dictionary<string, byte[]?> { ["mgr/package"] = value });
            connections.Send(new MonitorEffect.Send(ready.Connection, keys, 0, ready.Peer.Features));
        }

        connections.Flush();

        Assert.Equal(staysConnected, monitor.Connections.Any(static connection => connection.IsReady));
        for (var i = 0; staysConnected && i < Messages; i++)
        {
            Assert.IsType<MonitorInput.MonitorMessage>(await received.Reader.ReadAsync(timeout.Token));
        }

        received.Writer.Complete();
    }

    private static MonitorConnections Handler(ChannelWriter<MonitorInput> inputs, ClientInbox inbox) =>
        new(inputs, inbox, new PeerKeys(CephxKey.Create(KeyType.Aes, default, RandomNumberGenerator.Fill)), static () => default);

    private MessengerEndpoint Endpoint(EntityType type) => new(
        new LocalEntity(type, EntityAddressVector.Empty, MessengerEndpoint.NewNonce()),
        MessengerOptions.Default with { Outbox = new SessionLimits(Messages: 100, Bytes: Limit) },
        _network,
        TimeProvider.System,
        NullLogger<MessengerEndpoint>.Instance);
}
