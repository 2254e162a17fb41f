using System.Net;
using System.Security.Cryptography;
using MgrPlatform.Messenger.Connections;
using MgrPlatform.Messenger.Listening;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Threading;
using MgrPlatform.Wire.Primitives;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger;

/// <summary>
/// The messenger of one daemon or client. It accepts and opens connections, and enforces their limits and timeouts. All members are
/// thread-safe.
/// </summary>
public sealed partial class MessengerEndpoint : IAsyncDisposable
{
    private readonly ITransport _transport;
    private readonly LinkContext _context;
    private readonly HalfOpenConnections _halfOpen;
    private readonly List<Acceptor> _acceptors = [];
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Task _ticking;
    private LocalEntity _self;
    private bool _isStopped;

    /// <param name="self">The local entity. Leave its addresses empty, unless it has some besides those that it will listen on.</param>
    public MessengerEndpoint(
        LocalEntity self, MessengerOptions options, ITransport transport, TimeProvider time, ILogger<MessengerEndpoint> logger)
    {
        _self = self;
        _transport = transport;
        var registry = new SessionRegistry(self, options, RandomNumberGenerator.Fill);
        var tasks = new RunningTasks(error => Log.TaskFailed(logger, error));
        _context = new LinkContext(
            options, time, logger, new GlobalSequence((ulong)time.GetUtcNow().ToUnixTimeMilliseconds()), registry, tasks);
        _halfOpen = new HalfOpenConnections(options);
        _ticking = TickAsync();
    }

    /// <summary>The identity that peers see. It includes the addresses once the endpoint is listening.</summary>
    public LocalEntity Self => Volatile.Read(ref _self);

    public ITransport Transport => _transport;

    /// <summary>Accepted connections that have no session yet.</summary>
    public int HalfOpen => _halfOpen.Count;

    /// <summary>All connections whose close has not been reported to their handler yet.</summary>
    public IReadOnlyList<PeerConnection> Connections => _context.Registry.Snapshot();

    /// <summary>Returns a random, non-zero address nonce for a new daemon instance.</summary>
    public static uint NewNonce() => (uint)RandomNumberGenerator.GetInt32(1, int.MaxValue);

    /// <summary>Sets the entity number that future handshakes report, such as a monitor's rank after a monmap change.</summary>
    public void SetNumber(long? number)
    {
        lock (_gate)
        {
            _self = _self with { Number = number };
        }
    }

    /// <summary>
    /// Listens on these addresses, for msgr v1 or v2. Port 0 selects any free port. Call it before opening a lossless session with
    /// <see cref="Connect"/>.
    /// </summary>
    /// <param name="options">The authentication, policy and handler of accepted connections.</param>
    /// <param name="advertised">The addresses to report to peers, if they differ from the bound ones.</param>
    /// <returns>The endpoint's addresses, with the actual ports.</returns>
    /// <exception cref="AddressInUseException">An address is already in use. Nothing is bound.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">The address is not local. Nothing is bound.</exception>
    public async Task<EntityAddressVector> ListenAsync(
        IReadOnlyList<IPEndPoint> addresses,
        AcceptOptions options,
        CancellationToken cancellationToken,
        EntityAddressVector? advertised = null)
    {
        List<IConnectionListener> bound = [];
        try
        {
            foreach (var address in addresses)
            {
                bound.Add(await _transport.BindAsync(address, cancellationToken));
            }
        }
        catch
        {
            await Task.WhenAll(bound.Select(static listener => listener.DisposeAsync().AsTask()));
            throw;
        }

        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isStopped, this);
            var real = bound.Select(
                listener => new EntityAddress(EntityAddressType.Msgr2, _self.Nonce, (IPEndPoint)listener.EndPoint));
            _self = _self with { Addresses = advertised ?? new EntityAddressVector([.. _self.Addresses.Addresses, .. real]) };
            if (!_context.Registry.TryMove(_self))
            {
                throw new InvalidOperationException("there are lossless sessions already, whose peers know us by other addresses");
            }

            foreach (var listener in bound)
            {
                var acceptor = new Acceptor(_context, listener, options, _halfOpen, () => Self);
                _acceptors.Add(acceptor);
                _context.Tasks.Run(() => acceptor.RunAsync(_stopping.Token));
            }

            return _self.Addresses;
        }
    }

    /// <summary>
    /// Starts connecting to a peer and returns immediately. The connection can queue messages at once, and its handler is notified
    /// of the outcome.
    /// <para>
    /// There is at most one lossless session per peer. If one exists, even one that the peer opened, it is returned with its
    /// existing handler, and this endpoint reconnects it from now on.
    /// </para>
    /// </summary>
    /// <param name="target">The peer's addresses, including its nonce. The msgr2 addresses are tried in order.</param>
    public PeerConnection Connect(EntityAddressVector target, ConnectOptions options)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isStopped, this);
        }

        PeerConnection connection;
        if (options.Policy.IsLossy)
        {
            connection = Create(new Session(isLossy: true, _context.Options.Outbox));
            _context.Registry.Register(connection);
        }
        else
        {
            connection = _context.Registry.Connect(target, options.PeerName, Create);
        }

        connection.ConnectBy(new Connector(_context, _transport, connection, options, () => Self));
        return connection;

        PeerConnection Create(Session session) => new(_context, session, target, options.Handler) { Tag = options.Tag };
    }

    /// <summary>
    /// Stops accepting, sends the queued messages, closes all connections and notifies their handlers. Connections that are still
    /// open after <see cref="MessengerOptions.StopTimeout"/> are aborted. A handler must not await this call, because the call waits
    /// for the handlers.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isStopped)
            {
                return;
            }

            _isStopped = true;
        }

        await _stopping.CancelAsync();
        await Task.WhenAll(_acceptors.Select(static acceptor => acceptor.StopAsync()));
        var reason = new CloseReason(CloseKind.ClosedByUs, "shutting down");
        foreach (var link in _halfOpen.Snapshot())
        {
            link.Stop(reason);
        }

        foreach (var connection in Connections)
        {
            connection.Close(reason.Text);
        }

        try
        {
            await _context.Tasks.WhenAllAsync().WaitAsync(_context.Options.StopTimeout, _context.Time);
            _context.Tasks.ThrowIfAnyFailed();
        }
        catch (TimeoutException)
        {
            var left = Connections;
            foreach (var connection in left)
            {
                connection.Abort(reason.Text);
            }

            Log.StoppedLate(_context.Logger, left.Count);
        }

        await _stopped.CancelAsync();
        await _ticking;
        _stopping.Dispose();
        _stopped.Dispose();
    }

    private async Task TickAsync()
    {
        var due = new AsyncSignal();
        await using var stop = _stopped.Token.Register(() => due.Set());
        using var timer = new AlignedTimer(_context.Time, () => due.Set(isInline: true), _context.Options.Tick);
        for (var tick = 1L; !_stopped.IsCancellationRequested; tick++)
        {
            await due.WaitAsync();
            CheckConnections(checksLossy: tick % _context.Options.TicksPerLossyCheck == 0);
        }
    }

    private void CheckConnections(bool checksLossy)
    {
        foreach (var link in _halfOpen.Snapshot())
        {
            link.Tick();
        }

        var connections = Connections;
        foreach (var connection in connections)
        {
            if (checksLossy || !connection.IsLossy)
            {
                connection.Tick();
            }
        }

        var limit = _context.Options.HeldTotal;
        foreach (var greedy in HeldTotal.Greedy(connections, static one => one.HeldBytes, static one => one.IsLossy, limit))
        {
            greedy.CutOff("the total buffer limit was exceeded, and this connection has one of the largest buffers");
        }
    }
}
