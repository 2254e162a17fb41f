using System.Buffers;
using System.Net.Sockets;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// One connection of the transport and the machine that speaks on it, from the first byte to the last. Until the session is open one
/// loop reads and writes; then there is one loop for each direction, and both take the peer's lock to use the machine.
/// </summary>
internal sealed partial class Link(LinkContext context, ConnectionContext transport, ILinkMachine machine, PeerConnection? owner)
{
    // The peer makes us answer (acknowledgements, keepalives); over this we read no more until it has taken the answers.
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

    /// <summary>The connection that this link carries; null until an accepted one has a session.</summary>
    public PeerConnection? Owner { get; private set; } = owner;

    /// <summary>Accepted links: makes the connection that a new session belongs to.</summary>
    public Func<Session, EntityAddressVector, PeerConnection>? NewConnection { get; init; }

    /// <summary>Called once, when the session is open.</summary>
    public Action<Link>? BecameReady { get; init; }

    public string Remote => transport.RemoteEndPoint?.ToString() ?? "?";

    /// <summary>For the log: with the name that the peer has proved.</summary>
    private string Who => Owner?.Peer?.Identity is { } identity ? $"{identity.Name} at {Remote}" : Remote;

    /// <summary>What has arrived and makes no whole message yet, in bytes.</summary>
    public long Unread => Volatile.Read(ref _unreadBytes);

    /// <summary>Bytes that are framed and not yet accepted by the transport.</summary>
    public long Flushing => _writer?.Flushing ?? 0;

    public bool WasReady => Volatile.Read(ref _writer) is not null;

    /// <summary>Why it is over; null while it is not.</summary>
    public CloseReason? Reason => Volatile.Read(ref _reason);

    /// <summary>Done when its owner has been told of the end.</summary>
    public Task Ended => _ended.Task;

    public long LastSeen => Volatile.Read(ref _lastSeen);

    private IBufferWriter<byte> Output => _writer?.Replies ?? (IBufferWriter<byte>)transport.Transport.Output;

    /// <summary>Never throws. Afterwards there is a <see cref="Reason"/>; who called tells the owner, then calls <see cref="MarkEnded"/>.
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
        catch (Exception error) when (IsOfTransport(error))
        {
            Stop(BrokenBy(error));
        }
        catch (Exception error)
        {
            // Anything else comes out of the owner's handler. One connection's owner must not cost the others.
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

    /// <summary>At once; the first reason counts. From any thread.</summary>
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

    /// <summary>The peer costs too much; the log says so.</summary>
    public void CutOff(CloseReason reason)
    {
        if (Reason is null && context.CutOffs.ShouldReport(out var count))
        {
            Log.CutOff(context.Logger, Who, reason.Text, count);
        }

        Stop(reason);
    }

    /// <summary>What is handed to the transport still goes out.</summary>
    public void StopGracefully(CloseReason reason)
    {
        Volatile.Write(ref _isGraceful, true);
        Stop(reason);
    }

    /// <summary>When what waits is sent, or after the limit. From any thread.</summary>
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

    /// <summary>There is something to send.</summary>
    public void Wake() => _writer?.Wake();

    /// <summary>There is something to send, and who waits for it waits for nothing else.</summary>
    public void Write() => _writer?.Write();

    /// <summary>The reader of the link's socket. Null with another transport.</summary>
    public SocketReader? SocketReader => transport.Transport.Input as SocketReader;

    /// <summary>This link takes the session of a connection over; the caller holds the connection's gate.</summary>
    public void Adopt(PeerConnection connection) => Owner = connection;

    /// <summary>Looks at the limits.</summary>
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

    internal static bool IsOfTransport(Exception error) =>
        error is IOException or SocketException or ConnectionAbortedException or ObjectDisposedException;

    internal static CloseReason BrokenBy(Exception error) => new(CloseKind.Reset, $"the connection failed: {error.Message}");

    /// <summary>Nothing that we sent has carried it.</summary>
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

    /// <summary>One pass over what has arrived; true when there is more to do with it.</summary>
    private async ValueTask<bool> StepAsync()
    {
        var isMore = false;
        WireFormatException? broken = null;
        lock (_gate)
        {
            if (Reason is not null)
            {
                return false; // Another link may have the session by now.
            }

            try
            {
                isMore = machine.Receive(ref _unread, Output, _effects);
            }
            catch (WireFormatException error)
            {
                broken = error; // What came before it in the same bytes has been counted, and is delivered.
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

    /// <summary>What the machine has written goes out.</summary>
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

    /// <summary>Does not throw: what was received together with the cause of these bytes must still be delivered.</summary>
    private async ValueTask FlushAsync()
    {
        try
        {
            if ((await transport.Transport.Output.FlushAsync()).IsCompleted)
            {
                Stop(new CloseReason(CloseKind.Reset, "the peer closed the connection"));
            }
        }
        catch (Exception error) when (IsOfTransport(error))
        {
            Stop(BrokenBy(error));
        }
    }

    /// <summary>True when the machine may go on with what it has left unread.</summary>
    private async ValueTask<bool> ActAsync()
    {
        var goOn = false;
        for (var i = 0; i < _effects.Count; i++)
        {
            goOn |= await ActAsync(_effects[i]); // A decision appends to the list.
        }

        _effects.Clear();
        return goOn;
    }

    private async ValueTask<bool> ActAsync(ConnectionEffect effect)
    {
        switch (effect)
        {
            case ConnectionEffect.Delivered delivered:
                await DeliverAsync(Owner!, delivered.Message);
                return false;
            case ConnectionEffect.SessionWanted wanted:
                await DecideAsync(wanted.Request);
                return true;
            case ConnectionEffect.Ready ready:
                await BecomeReadyAsync(Owner!, ready.Peer);
                return false;
            case ConnectionEffect.SessionLost:
                await Owner!.Handler.OnSessionLostAsync(Owner);
                return false;
            case ConnectionEffect.Denied denied:
                if (context.Denials.ShouldReport(out var count))
                {
                    Log.Denied(context.Logger, Remote, denied.Reason, count);
                }

                return false;
            case ConnectionEffect.Refused { Kind: RefusalKind.Crowded } refused:
                if (context.Crowds.ShouldReport(out var turnedAway))
                {
                    Log.Crowded(context.Logger, Remote, refused.Reason, turnedAway);
                }

                StopGracefully(new CloseReason(CloseKind.TooMany, refused.Reason));
                return false;
            case ConnectionEffect.WaitForPeer:
                Stop(new CloseReason(CloseKind.Replaced, "connection race: the peer's connection wins"));
                return false;
            case ConnectionEffect.Refused refused:
                StopGracefully(new CloseReason(KindOf(refused.Kind), refused.Reason, refused.BadMethod));
                return false;
            default:
                return false; // An answered keepalive: that the peer was heard is all there is to it.
        }
    }

    private async ValueTask DeliverAsync(PeerConnection connection, IncomingMessage message)
    {
        if (connection.IsClosing)
        {
            return;
        }

        // What has been counted as received is delivered, even if the link is over: the peer does not send it again.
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
            Volatile.Write(ref _lastSeen, context.Time.GetTimestamp());
            Volatile.Write(ref _isHandling, false);
        }
    }

    private async ValueTask DecideAsync(SessionRequest request)
    {
        var server = (IServerMachine)machine;
        var resolution = context.Registry.Decide(this, server, request);
        if (resolution.Before is { } before)
        {
            await before; // One link at a time has the session, and one loop at a time calls the handler.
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
            // The peer does not take what we want to send it last.
            transport.Abort(new ConnectionAbortedException(Reason!.Text));
            await closing;
        }
    }

    private static CloseKind KindOf(RefusalKind kind) => kind switch
    {
        RefusalKind.Authentication => CloseKind.AuthenticationRefused,
        RefusalKind.NotNow => CloseKind.NoCredentials,
        RefusalKind.Features => CloseKind.MissingFeatures,
        RefusalKind.WrongPeer => CloseKind.WrongPeer,
        _ => CloseKind.Replaced,
    };
}
