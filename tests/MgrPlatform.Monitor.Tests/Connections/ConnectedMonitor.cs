using System.Net;
using System.Security.Cryptography;
using System.Threading.Channels;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Monitor.Tests.Connections;

/// <summary>A monitor's connections, and what they say to its loop.</summary>
internal sealed class ConnectedMonitor : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private readonly Channel<MonitorInput> _inputs = Channel.CreateUnbounded<MonitorInput>();
    private readonly TaskCompletionSource _hasClientInput = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClientInbox _inbox;
    private readonly MonitorConnections _connections;
    private readonly MessengerEndpoint _endpoint;

    private ConnectedMonitor(ITransport network, PeerKeys keys, EntityAddressVector address, int rank, TimeSpan reconnectDelay)
    {
        Address = address.ToString();
        var options = MessengerOptions.Default with { ReconnectDelay = reconnectDelay, ReconnectDelayLimit = reconnectDelay };
        _inbox = new ClientInbox(8, 1024, 8, () => _hasClientInput.TrySetResult());
        _connections = new MonitorConnections(_inputs.Writer, _inbox, keys, Now);
        _endpoint = new MessengerEndpoint(
            new LocalEntity(EntityType.Monitor, address, Nonce: 0, rank),
            options, network, TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);
        _connections.Use(_endpoint);
    }

    public string Address { get; }

    public static async Task<ConnectedMonitor> StartAsync(ITransport network, CephxKey key, int rank, TimeSpan? reconnectDelay = null)
    {
        var address = AddressOf(rank);
        var keys = new PeerKeys(key);
        var monitor = new ConnectedMonitor(network, keys, address, rank, reconnectDelay ?? MessengerOptions.Default.ReconnectDelay);
        var accept = new AcceptOptions(
            () => new MonitorAuthenticator(
                static () => throw new NotSupportedException("no client is expected"),
                keys, [ConnectionMode.Secure], Now, RandomNumberGenerator.Fill),
            static type => type == EntityType.Monitor ? PeerPolicy.Lossless : PeerPolicy.Lossy,
            monitor._connections);
        await monitor._endpoint.ListenAsync([address.Msgr2!.EndPoint!], accept, CancellationToken.None, address);
        return monitor;
    }

    public static EntityAddressVector AddressOf(int rank) => new(
        [new EntityAddress(EntityAddressType.Msgr2, 0, new IPEndPoint(IPAddress.Loopback, 3300 + rank))]);

    /// <summary>To the monitor of this rank, whether there is one or not.</summary>
    public void Say(int rank)
    {
        _connections.Send(new MonitorEffect.SendToMonitor(AddressOf(rank).ToString(), new MMonPing(MonPingOperation.Ping, Now(), null, 0)));
        _connections.Flush();
    }

    public Task<MonitorInput> NextAsync() =>
        _inputs.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask().WaitAsync(Limit, TestContext.Current.CancellationToken);

    /// <summary>The first input that came from a client, not from another monitor.</summary>
    public async Task<MonitorInput?> FirstClientInputAsync()
    {
        await _hasClientInput.Task.WaitAsync(Limit, TestContext.Current.CancellationToken);
        return _inbox.TryTake(out var input) ? input : null;
    }

    /// <summary>As for the others when its process is killed: connections end without a word, and nobody listens.</summary>
    public ValueTask DisposeAsync() => _endpoint.DisposeAsync();

    private static UTime Now() => UTime.From(DateTimeOffset.UtcNow);
}
