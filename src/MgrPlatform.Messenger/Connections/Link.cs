using System.Buffers;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// One transport connection and its protocol machine. Until the session is open, one loop reads and writes. Afterwards each direction has
/// its own loop, and both hold the connection's lock while they use the machine.
/// </summary>
internal sealed partial class Link(LinkContext context, ConnectionContext transport, ILinkMachine machine, PeerConnection? owner)
{
    // The peer can trigger replies, such as acknowledgements. Reading pauses while more than this many bytes of them are unsent.
    private const int RepliesLimit = 64 * 1024;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _started = context.Time.GetTimestamp();
    private readonly List<ConnectionEffect> _effects = [];
    private Lock _gate = owner?.Gate ?? new Lock();
    private ReadOnlySequence<byte> _unread;
    private LinkWriter? _writer;
    private Task _writing = Task.CompletedTask;
    private CloseReason? _reason;
    private long _unreadBytes;
    private long _lastSeen = context.Time.GetTimestamp();
    private long _lastAsked;
    private bool _isHandling;
    private bool _isGraceful;

    /// <summary>The connection that this link belongs to. For an accepted link it is null until there is a session.</summary>
    public PeerConnection? Owner { get; private set; } = owner;

    /// <summary>For an accepted link, creates the connection of a new session.</summary>
    public Func<Session, EntityAddressVector, PeerConnection>? NewConnection { get; init; }

    /// <summary>Called once, when the session is open.</summary>
    public Action<Link>? BecameReady { get; init; }

    public string Remote => transport.RemoteEndPoint?.ToString() ?? "?";

    /// <summary>The peer's address and, if it has authenticated, its name, for log lines.</summary>
    private string Who => Owner?.Peer?.Identity is { } identity ? $"{identity.Name} at {Remote}" : Remote;

    /// <summary>The number of received bytes that do not yet form a complete frame.</summary>
    public long Unread => Volatile.Read(ref _unreadBytes);

    /// <summary>Bytes that are framed and not yet accepted by the transport.</summary>
    public long Flushing => _writer?.Flushing ?? 0;

    public bool WasReady => Volatile.Read(ref _writer) is not null;

    /// <summary>Why the link has stopped, or null while it runs.</summary>
    public CloseReason? Reason => Volatile.Read(ref _reason);

    /// <summary>Completes when the owner has been notified that the link has ended.</summary>
    public Task Ended => _ended.Task;

    public long LastSeen => Volatile.Read(ref _lastSeen);

    private IBufferWriter<byte> Output => _writer?.Replies ?? (IBufferWriter<byte>)transport.Transport.Output;

    /// <summary>
    /// Never throws, and always sets <see cref="Reason"/>. The caller then notifies the owner and calls <see cref="MarkEnded"/>.
    /// </summary>
    public async Task RunAsync()
    {
        try
        {
            lock (_gate)
            {
                machine.Start(transport.Transport.Output);
            }

            await PassOnAsync();
            await ReadAsync();
        }
        catch (Exception error) when (LinkFailures.IsOfTransport(error))
        {
            Stop(LinkFailures.BrokenBy(error));
        }
        catch (Exception error)
        {
            // Any other exception comes from the owner's handler, and must affect only this connection.
            if (context.Failures.ShouldReport(out var count))
            {
                Log.HandlerFailed(context.Logger, Who, count, error);
            }

            Stop(new CloseReason(CloseKind.HandlerFailed, $"internal error: {error.Message}"));
        }

        _writer?.Wake();
        await _writing.ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // It may complete inside a sender's call.
        machine.Dispose();
        await CloseTransportAsync();
    }

    public void MarkEnded() => _ended.TrySetResult();

    /// <summary>Stops the link immediately. Only the first reason is kept. Thread-safe.</summary>
    public void Stop(CloseReason reason)
    {
        if (Interlocked.CompareExchange(ref _reason, reason, null) is null)
        {
            transport.Transport.Input.CancelPendingRead();
            CancelFlush();
            _writer?.Wake();
            _writer?.ReleaseReader();
        }
    }

    /// <summary>The loop may already have seen the reason and closed the transport. Stopping the link must still succeed.</summary>
    private void CancelFlush()
    {
        try
        {
            transport.Transport.Output.CancelPendingFlush();
        }
        catch (ObjectDisposedException)
        {
            // Nothing is pending any more.
        }
    }

    /// <summary>Stops the link because the peer has exceeded a limit, and logs that.</summary>
    public void CutOff(CloseReason reason)
    {
        if (Reason is null && context.CutOffs.ShouldReport(out var count))
        {
            Log.CutOff(context.Logger, Who, reason.Text, count);
        }

        Stop(reason);
    }

    /// <summary>Stops the link, but lets the transport send the bytes that it already has.</summary>
    public void StopGracefully(CloseReason reason)
    {
        Volatile.Write(ref _isGraceful, true);
        Stop(reason);
    }

    /// <summary>Stops the link after the queued messages are sent, or after the close timeout. Thread-safe.</summary>
    public void Finish(CloseReason reason)
    {
        if (_writer is { } writer)
        {
            writer.Finish(reason);
        }
        else
        {
            Stop(reason);
        }
    }

    /// <summary>Wakes the write loop because messages are queued.</summary>
    public void Wake() => _writer?.Wake();

    /// <summary>Like <see cref="Wake"/>, but sends small messages on the calling thread, for lower latency.</summary>
    public void Write() => _writer?.Write();

    /// <summary>The reader of the link's socket. Null with another transport.</summary>
    public SocketReader? SocketReader => transport.Transport.Input as SocketReader;

    /// <summary>Attaches this link to a connection and its session. The caller must hold the connection's lock.</summary>
    public void Adopt(PeerConnection connection) => Owner = connection;

    /// <summary>Checks the timeouts, and sends a pending acknowledgement or a keepalive.</summary>
    public void Tick()
    {
        var options = context.Options;
        if (Volatile.Read(ref _writer) is not { } writer)
        {
            if (context.Time.GetElapsedTime(_started) > options.HandshakeTimeout)
            {
                Stop(new CloseReason(
                    CloseKind.TimedOut, $"handshake not completed within {options.HandshakeTimeout.TotalSeconds:0.###} s"));
            }

            return;
        }

        writer.Tick();
        PayAcknowledgement(writer);
        var silent = context.Time.GetElapsedTime(LastSeen);
        if (Volatile.Read(ref _isHandling) || silent < options.KeepaliveInterval)
        {
            return;
        }

        if (silent > options.KeepaliveTimeout)
        {
            Stop(new CloseReason(CloseKind.TimedOut, $"nothing received for {silent.TotalSeconds:0.#} s"));
        }
        else if (_lastAsked == 0 || context.Time.GetElapsedTime(_lastAsked) >= options.KeepaliveInterval)
        {
            SendKeepalive(writer);
        }
    }

    /// <summary>Sends an acknowledgement frame if no outgoing message has carried the acknowledgement.</summary>
    private void PayAcknowledgement(LinkWriter writer)
    {
        lock (_gate)
        {
            if (Reason is not null || !machine.WriteOwedAcknowledgement(writer.Replies))
            {
                return;
            }
        }

        writer.Wake();
    }

    private void SendKeepalive(LinkWriter writer)
    {
        _lastAsked = context.Time.GetTimestamp();
        lock (_gate)
        {
            if (Reason is null && writer.Replies.Length < RepliesLimit)
            {
                machine.SendKeepalive(UTime.From(context.Time.GetUtcNow()), writer.Replies);
            }
        }

        writer.Wake();
    }

    private async Task ReadAsync()
    {
        var input = transport.Transport.Input;
        while (Reason is null)
        {
            var result = await input.ReadAsync();
            _unread = result.Buffer;
            if (!_unread.IsEmpty)
            {
                Volatile.Write(ref _lastSeen, context.Time.GetTimestamp());
                while (await StepAsync())
                {
                }

                EndBatch();
            }

            Volatile.Write(ref _unreadBytes, _unread.Length);
            input.AdvanceTo(_unread.Start, result.Buffer.End);
            _unread = default; // An idle connection must not keep a buffer alive that the pool has dropped.
            if (result.IsCompleted)
            {
                Stop(new CloseReason(CloseKind.Reset, "the peer closed the connection"));
            }
        }
    }

    /// <summary>Processes received bytes once. Returns true if it must be called again for the rest.</summary>
    private async ValueTask<bool> StepAsync()
    {
        var isMore = false;
        WireFormatException? broken = null;
        lock (_gate)
        {
            if (Reason is not null)
            {
                return false; // The session may already belong to another link.
            }

            try
            {
                isMore = machine.Receive(ref _unread, Output, _effects);
            }
            catch (WireFormatException error)
            {
                broken = error; // Earlier messages in the same bytes already count as received, so they are still delivered.
            }
        }

        await PassOnAsync();
        isMore |= await ActAsync();
        if (broken is not null)
        {
            StopAsBroken(broken);
        }

        return isMore;
    }

    private void StopAsBroken(WireFormatException error)
    {
        if (WasReady)
        {
            if (context.Breaches.ShouldReport(out var breaches))
            {
                Log.WireError(context.Logger, Who, error.Message, breaches);
            }
        }
        else if (context.Strangers.ShouldReport(out var count))
        {
            Log.StrangeError(context.Logger, Remote, error.Message, count);
        }

        Stop(new CloseReason(error.IsOversized ? CloseKind.Oversized : CloseKind.WireError, error.Message));
    }

    /// <summary>Sends the bytes that the machine has written.</summary>
    private async ValueTask PassOnAsync()
    {
        if (_writer is { } writer)
        {
            if (writer.Replies.Length > 0)
            {
                writer.Wake();
                await writer.WaitForRoomAsync(RepliesLimit);
            }
        }
        else
        {
            await FlushAsync();
        }
    }

    /// <summary>Does not throw, because messages that were received in the same step must still be delivered.</summary>
    private async ValueTask FlushAsync()
    {
        try
        {
            if ((await transport.Transport.Output.FlushAsync()).IsCompleted)
            {
                Stop(new CloseReason(CloseKind.Reset, "the peer closed the connection"));
            }
        }
        catch (Exception error) when (LinkFailures.IsOfTransport(error))
        {
            Stop(LinkFailures.BrokenBy(error));
        }
    }

    /// <summary>Performs the effects. Returns true if the machine can now continue with the unread bytes.</summary>
    private async ValueTask<bool> ActAsync()
    {
        var goOn = false;
        for (var i = 0; i < _effects.Count; i++)
        {
            goOn |= _effects[i] is ConnectionEffect.SessionWanted;
            await ActAsync(_effects[i]); // A decision appends to the list.
        }

        _effects.Clear();
        return goOn;
    }

    // This runs for every message, so it has no lambdas, which would allocate.
    private ValueTask ActAsync(ConnectionEffect effect) => effect switch
    {
        ConnectionEffect.Delivered delivered => DeliverAsync(Owner!, delivered.Message),
        ConnectionEffect.SessionWanted wanted => DecideAsync(wanted.Request),
        ConnectionEffect.Ready ready => BecomeReadyAsync(Owner!, ready.Peer),
        ConnectionEffect.SessionLost => Owner!.Handler.OnSessionLostAsync(Owner),
        ConnectionEffect.Denied denied => OnDeniedAsync(denied),
        ConnectionEffect.Refused refused => OnRefusedAsync(refused),
        ConnectionEffect.WaitForPeer => YieldToPeerAsync(),
        ConnectionEffect.KeepaliveAcknowledged => ValueTask.CompletedTask, // It only needs to update the time of the last input.
    };

    private async ValueTask OnDeniedAsync(ConnectionEffect.Denied denied)
    {
        if (context.Denials.ShouldReport(out var count))
        {
            Log.Denied(context.Logger, Remote, denied.Reason, count);
        }
    }

    private async ValueTask OnRefusedAsync(ConnectionEffect.Refused refused)
    {
        if (refused.Kind != RefusalKind.Crowded)
        {
            StopGracefully(new CloseReason(LinkFailures.KindOf(refused.Kind), refused.Reason, refused.BadMethod));
            return;
        }

        if (context.Crowds.ShouldReport(out var turnedAway))
        {
            Log.Crowded(context.Logger, Remote, refused.Reason, turnedAway);
        }

        StopGracefully(new CloseReason(CloseKind.TooMany, refused.Reason));
    }

    private async ValueTask YieldToPeerAsync() => Stop(new CloseReason(CloseKind.Replaced, "connection race: the peer's connection wins"));

    private async ValueTask DeliverAsync(PeerConnection connection, IncomingMessage message)
    {
        if (connection.IsClosing)
        {
            return;
        }

        // A message that counts as received is delivered even if the link has stopped, because the peer will not resend it.
        Volatile.Write(ref _isHandling, true);
        try
        {
            await connection.Handler.OnMessageAsync(connection, message);
        }
        catch (WireFormatException error)
        {
            StopAsBroken(error);
        }
        finally
        {
            EndHandling();
        }
    }

    private void EndBatch()
    {
        Volatile.Write(ref _isHandling, true);
        Owner?.Handler.OnBatchDelivered();
        EndHandling();
    }

    private void EndHandling()
    {
        Volatile.Write(ref _lastSeen, context.Time.GetTimestamp());
        Volatile.Write(ref _isHandling, false);
    }

    private async ValueTask DecideAsync(SessionRequest request)
    {
        var server = (IServerMachine)machine;
        var resolution = context.Registry.Decide(this, server, request);
        if (resolution.Before is { } before)
        {
            await before; // Only one link may own the session, and only one loop may call the handler.
        }

        if (resolution is { IsLost: true, Connection: { } loser })
        {
            await loser.Handler.OnSessionLostAsync(loser);
        }

        _gate = resolution.Connection?.Gate ?? _gate;
        lock (_gate)
        {
            if (Reason is not null)
            {
                return;
            }

            server.ApplyDecision(resolution.Decision, Output, _effects);
        }

        await PassOnAsync();
    }

    private async ValueTask BecomeReadyAsync(PeerConnection connection, PeerEntity peer)
    {
        await PassOnAsync();
        var writer = new LinkWriter(this, context, transport.Transport.Output, machine, _gate);
        connection.BecomeReady(peer);
        Volatile.Write(ref _writer, writer);
        if (connection.IsClosing)
        {
            writer.Finish(connection.Closing!);
        }

        writer.Wake();
        _writing = writer.RunAsync();
        BecameReady?.Invoke(this);
        Log.Ready(context.Logger, Remote, peer.Type, peer.Mode);
        Volatile.Write(ref _isHandling, true);
        await connection.Handler.OnReadyAsync(connection);
        Volatile.Write(ref _isHandling, false);
    }

    private async Task CloseTransportAsync()
    {
        if (!Volatile.Read(ref _isGraceful))
        {
            transport.Abort(new ConnectionAbortedException(Reason!.Text));
        }

        var closing = transport.DisposeAsync().AsTask();
        try
        {
            await closing.WaitAsync(context.Options.CloseTimeout, context.Time);
        }
        catch (TimeoutException)
        {
            // The peer is not reading the last bytes.
            transport.Abort(new ConnectionAbortedException(Reason!.Text));
            await closing;
        }
    }
}
