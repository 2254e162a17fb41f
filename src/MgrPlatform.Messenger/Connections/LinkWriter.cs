using System.Buffers;
using System.IO.Pipelines;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// The write loop of an open session. It sends the protocol machine's replies and the session's queued messages. Frames are numbered and
/// encrypted in the order in which the machine creates them, so pending replies are written before each batch of messages.
/// </summary>
internal sealed partial class LinkWriter(Link link, LinkContext context, PipeWriter output, ILinkMachine machine, Lock gate)
{
    // Preamble, header and epilogue of a message in either mode, padding included.
    private const int FrameOverhead = 160;

    // Larger messages are encrypted by the loop instead of on the sender's thread.
    private const int InlineLimit = 16 * 1024;

    // The memory of a frame that was built in place is released in steps of this size.
    private const int ReleaseStep = 1024 * 1024;

    private readonly AsyncSignal _work = new();
    private readonly AsyncSignal _room = new();
    private CloseReason? _finishing;
    private long _finishStarted;
    private long _flushStarted;
    private long _flushing;

    /// <summary>Frames that the machine has produced, such as acknowledgements. Writing to it requires the connection's lock.</summary>
    public WireWriter Replies { get; } = new(capacity: 64);

    public long Flushing => Volatile.Read(ref _flushing);

    public void Wake() => _work.Set();

    /// <summary>Sends the queued messages on the calling thread if they are small and the loop is idle. Otherwise wakes the loop.</summary>
    public void Write()
    {
        bool isLittle;
        lock (gate)
        {
            isLittle = machine.Session!.WaitingBytes <= InlineLimit;
        }

        _work.Set(isLittle);
    }

    /// <summary>
    /// Applies backpressure: the read loop waits here while more than <paramref name="limit"/> bytes of replies are unsent.
    /// </summary>
    public async ValueTask WaitForRoomAsync(int limit)
    {
        while (link.Reason is null && Replies.Length > limit)
        {
            await _room.WaitAsync();
        }
    }

    public void ReleaseReader() => _room.Set();

    public void Finish(CloseReason reason)
    {
        _finishStarted = context.Time.GetTimestamp();
        Volatile.Write(ref _finishing, reason);
        Wake();
    }

    public void Tick()
    {
        if (Volatile.Read(ref _finishing) is { } reason && context.Time.GetElapsedTime(_finishStarted) > context.Options.CloseTimeout)
        {
            link.Stop(reason);
        }
        else if (Volatile.Read(ref _flushStarted) is var started and not 0)
        {
            StopStalled(context.Time.GetElapsedTime(started));
        }
    }

    /// <summary>Ends when the link does, and stops it when the transport fails.</summary>
    public async Task RunAsync()
    {
        try
        {
            while (link.Reason is null)
            {
                var finishing = Volatile.Read(ref _finishing);
                if (await WriteWaitingAsync())
                {
                    continue;
                }

                if (finishing is not null)
                {
                    link.StopGracefully(finishing);
                    return;
                }

                await _work.WaitAsync();
            }
        }
        catch (Exception error) when (LinkFailures.IsOfTransport(error))
        {
            link.Stop(LinkFailures.BrokenBy(error));
        }
        catch (Exception error)
        {
            // An unframeable message or an internal error must be logged and must affect only this connection.
            Log.Failed(context.Logger, link.Remote, error);
            link.Stop(new CloseReason(CloseKind.HandlerFailed, $"internal error while writing: {error.Message}"));
        }
    }

    /// <summary>Writes one batch. Returns false if there was nothing to write.</summary>
    private async ValueTask<bool> WriteWaitingAsync()
    {
        bool isMore;
        SingleUseData? single = null;
        Memory<byte> frame = default;
        lock (gate)
        {
            if (link.Reason is not null)
            {
                return false; // The session may already belong to another link.
            }

            var session = machine.Session!;
            if (Replies.Length == 0 && !session.HasWaiting)
            {
                return false;
            }

            // One buffer for the whole batch lets it go out in one system call.
            var batch = Math.Min(context.Options.WriteBatch, session.WaitingBytes + (FrameOverhead * session.Waiting));
            output.GetMemory((int)batch + Replies.Length);
            output.Write(Replies.Written);
            Replies.Clear();
            if (machine is ConnectionMachine { Phase: ConnectionPhase.Ready } ready && session.NextSingleUse is { } next)
            {
                single = next;
                frame = next.Frame(ready);
                isMore = session.HasWaiting;
            }
            else
            {
                isMore = machine.Send(output, context.Options.WriteBatch);
            }

            Volatile.Write(ref _flushing, frame.Length + (output.CanGetUnflushedBytes ? output.UnflushedBytes : 0));
        }

        _room.Set();
        Volatile.Write(ref _flushStarted, Math.Max(1, context.Time.GetTimestamp()));
        var flushed = await (single is null ? output.FlushAsync() : WriteAndReleaseAsync(frame, single));
        Volatile.Write(ref _flushStarted, 0);
        Volatile.Write(ref _flushing, 0);
        if (flushed.IsCompleted)
        {
            link.Stop(new CloseReason(CloseKind.Reset, "the peer closed the connection"));
        }

        return isMore || !flushed.IsCompleted;
    }

    private async ValueTask<FlushResult> WriteAndReleaseAsync(Memory<byte> frame, SingleUseData owner)
    {
        try
        {
            var flushed = default(FlushResult);
            for (var rest = frame; !rest.IsEmpty && !flushed.IsCompleted && link.Reason is null;)
            {
                var part = rest[..Math.Min(rest.Length, ReleaseStep)];
                flushed = await output.WriteAsync(part);
                owner.Discard(part);
                rest = rest[part.Length..];
            }

            return flushed;
        }
        finally
        {
            owner.Discard(frame);
        }
    }

    /// <summary>
    /// Disconnects a peer that does not read. The keepalive check misses a peer that still sends, and its queue would never drain.
    /// </summary>
    private void StopStalled(TimeSpan time)
    {
        var options = context.Options;
        var timeout = options.WriteTimeout ?? options.KeepaliveTimeout;
        var limit = timeout + TimeSpan.FromSeconds((double)Volatile.Read(ref _flushing) / options.SlowestPeer);
        if (time > limit && link.Reason is null)
        {
            link.CutOff(new CloseReason(CloseKind.TimedOut, $"the peer did not read its messages within {limit.TotalSeconds:0.#} s"));
        }
    }
}
