using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MgrPlatform.Plugins;

/// <summary>
/// Lets Kestrel serve a socket from <c>Host.ListenAsync</c>, and stop without failing a request. Kestrel's own stop closes a connection
/// between two requests, although the client may just be sending the next one.
/// </summary>
internal sealed class DrainingTransport(Socket socket) : IConnectionListenerFactory, IConnectionListener
{
    private static readonly TimeSpan MaxDrain = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxQueueWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<string, Usage> _connections = new(StringComparer.Ordinal);
    private IConnectionListener? _listener;
    private volatile bool _isAccepting;
    private volatile bool _isDraining;

    public EndPoint EndPoint { get; } = socket.LocalEndPoint!;

    /// <summary>Middleware for every request.</summary>
    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var usage = _connections.GetValueOrDefault(context.Connection.Id);
        usage?.CountRequests(1);
        context.Response.OnStarting(() => AskToReconnectAsync(context));
        try
        {
            await next(context);
        }
        finally
        {
            usage?.CountRequests(-1);
        }
    }

    /// <summary>Stops accepting, and waits up to 10 s until each connection is closed or idle. Stop Kestrel after it.</summary>
    /// <param name="isUrgent">Once it returns true, only the first request of a new connection is awaited, for up to 3 s.</param>
    public async Task DrainAsync(Func<bool>? isUrgent = null)
    {
        _isDraining = true;
        var started = Stopwatch.GetTimestamp();

        // If no run follows, closing the socket resets the connections that Kestrel has not accepted yet.
        while (HasQueuedClients() && Stopwatch.GetElapsedTime(started) < MaxQueueWait)
        {
            await Task.Delay(PollInterval);
        }

        socket.Dispose();
        while (IsBusy(isUrgent?.Invoke() == true) && Stopwatch.GetElapsedTime(started) < MaxDrain)
        {
            await Task.Delay(PollInterval);
        }
    }

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var options = new SocketTransportOptions { CreateBoundListenSocket = _ => socket };
        _listener = await new SocketTransportFactory(Options.Create(options), NullLoggerFactory.Instance)
            .BindAsync(endpoint, cancellationToken);
        _isAccepting = true;
        return this;
    }

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        if (await _listener!.AcceptAsync(cancellationToken) is not { } connection)
        {
            _isAccepting = false;
            return null;
        }

        var id = connection.ConnectionId;
        _connections[id] = new Usage();
        connection.ConnectionClosed.Register(() => _connections.TryRemove(id, out _));
        return connection;
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => _listener!.UnbindAsync(cancellationToken);

    public ValueTask DisposeAsync() => _listener?.DisposeAsync() ?? ValueTask.CompletedTask;

    private bool HasQueuedClients() => _isAccepting && !socket.SafeHandle.IsClosed && socket.Poll(0, SelectMode.SelectRead);

    private bool IsBusy(bool isUrgent) => _isAccepting || _connections.Values.Any(usage => usage.IsBusy && (usage.IsNew || !isUrgent));

    private Task AskToReconnectAsync(HttpContext context)
    {
        if (_isDraining && HttpProtocol.IsHttp2(context.Request.Protocol))
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose(); // Sends GOAWAY.
        }
        else if (_isDraining)
        {
            context.Response.Headers.Connection = "close";
        }

        return Task.CompletedTask;
    }

    /// <summary>Whether a connection has a request in progress, or is likely to send one.</summary>
    private sealed class Usage
    {
        // This includes the TLS handshake.
        private const int FirstRequestMilliseconds = 3000;
        private const int NextRequestMilliseconds = 1000;

        private long _idleAt = Environment.TickCount64 + FirstRequestMilliseconds;
        private int _requests;
        private volatile bool _isUsed;

        /// <summary>Clients retry a request on a connection that they reuse, but not on a new one.</summary>
        public bool IsNew => !_isUsed;

        public bool IsBusy => Volatile.Read(ref _requests) > 0 || Environment.TickCount64 < Volatile.Read(ref _idleAt);

        public void CountRequests(int change)
        {
            Volatile.Write(ref _idleAt, Environment.TickCount64 + NextRequestMilliseconds);
            Interlocked.Add(ref _requests, change);
            _isUsed = true;
        }
    }
}
