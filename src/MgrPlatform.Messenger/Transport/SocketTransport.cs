using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Transport;

/// <summary>The TCP transport. Disposing of it closes its listeners, but not its connections.</summary>
public sealed class SocketTransport : ITransport, IDisposable
{
    private const int Backlog = 4096; // After a failover all daemons connect at once. This is Linux's default maximum.

    private readonly ConcurrentDictionary<SocketListener, bool> _listeners = [];

    /// <summary>Whether <see cref="PeerConnection.ReadInBatches"/> has an effect on accepted connections.</summary>
    public bool CanBatchReads { get; init; }

    /// <exception cref="AddressInUseException">The address is in use.</exception>
    /// <exception cref="SocketException">The address is not local, or the port is not allowed.</exception>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var poller = CanBatchReads ? SocketPoller.Shared : null;
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.AddressFamily == AddressFamily.InterNetworkV6)
            {
                socket.DualMode = false; // Leaves the same IPv4 port free for a separate listener.
            }

            socket.Bind(endpoint);
            socket.Listen(Backlog);
            var listener = new SocketListener(socket, poller, unbound => _listeners.TryRemove(unbound, out _));
            _listeners[listener] = true;
            return ValueTask.FromResult<IConnectionListener>(listener);
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw error.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? new AddressInUseException($"{endpoint} is in use", error)
                : error;
        }
    }

    /// <exception cref="SocketException">The connection was refused, or the address is unreachable.</exception>
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return new SocketConnection(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        foreach (var listener in _listeners.Keys)
        {
            listener.Unbind();
        }
    }
}
