using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>The messages that a runner has not read yet, in order. A large value goes into a file. Thread-safe.</summary>
/// <param name="files">Null if the connection has no place for files.</param>
/// <param name="onOverflow">Called when the runner has left too much unread.</param>
internal sealed class Outbox(RpcLimits limits, MessageFiles? files, Action onOverflow)
{
    /// <summary>A message up to this size is never refused, so that pings and errors pass while large messages wait.</summary>
    public const int ShortBytes = 4096;

    /// <summary>Queued messages are copied into one write up to this size.</summary>
    private const int BatchBytes = 32 * 1024;

    private readonly ByteBudget _buffered = new(limits.BufferBytes);
    private readonly ByteBudget _streamed = new(limits.BufferBytes);
    private readonly ByteBudget _backlog = new(limits.OutboxBytes);
    private readonly Channel<OutgoingLine> _lines = Channel.CreateBounded<OutgoingLine>(new BoundedChannelOptions(limits.OutboxMessages)
    {
        SingleReader = true,
        FullMode = BoundedChannelFullMode.Wait,

        // The sender's thread writes the message if the socket has room, because waking another thread costs more than the write.
        AllowSynchronousContinuations = true,
    });

    /// <summary>The streams of this connection, whose frames it queues.</summary>
    public StreamTable Streams => LazyInitializer.EnsureInitialized(ref field, () => new StreamTable(SendStreamFrame, isHost: true));

    /// <summary>Queues a message as a line or, if it has a body, as a frame.</summary>
    /// <exception cref="ModuleCallException">The message is not sent, because it is too large or too much is unread.</exception>
    public void Send(MessageHead head, RpcReply value, Action? onWritten = null)
    {
        if (value.Body is not { } body)
        {
            Send(head, value.WriteTo, onWritten, value.Descriptor);
        }
        else if (body.Pipe is { } pipe)
        {
            Streams.Send(pipe, stream => SendFrame(head, value.WriteTo, stream, MessageBody.Empty, onWritten));
        }
        else
        {
            SendFrame(head, value.WriteTo, stream: 0, body, onWritten);
        }
    }

    /// <summary>Queues a message. It never waits for the runner.</summary>
    /// <param name="onWritten">Called when the message has left the queue.</param>
    /// <exception cref="ModuleCallException">The message is not sent, because it is too large or too much is unread.</exception>
    public void Send(MessageHead head, Action<Utf8JsonWriter> writeValue, Action? onWritten = null, SafeHandle? descriptor = null)
    {
        using var value = new OutputBuffer(OutputBuffer.MaxOutputLength);
        try
        {
            JsonBytes.WriteTo(value, writeValue);
        }
        catch (Commands.CommandException error) when (error.Errno == Errno.TooLong)
        {
            throw new ModuleCallException(-Errno.TooLong, error.Message);
        }

        var fits = MessageHead.Fits(value.Length, limits.MessageBytes);
        var wantsFile = files is { IsAccepted: true } && !head.IsError && (!fits || value.Length > limits.InlineBytes);
        if (wantsFile && TryWriteFile(head, value.Length, value.CopyTo, isRequired: !fits) is { } path)
        {
            EnqueueToBacklog(new OutgoingLine(head.ToFileLine(path), descriptor, _backlog, onWritten));
            return;
        }

        if (!fits)
        {
            throw new ModuleCallException(
                -Errno.TooLong, $"a message of {value.Length} bytes is above the limit of {limits.MessageBytes}");
        }

        EnqueueLine(head, new OutgoingLine(head.ToLine(value), descriptor, _backlog, onWritten), value.Length);
    }

    /// <summary>Queues the response to a request.</summary>
    /// <exception cref="ModuleCallException">It is not sent, because it is too large or too much is unread.</exception>
    public void SendResult(long id, RpcReply reply, Action onWritten)
    {
        if (reply.LargeValue is { } json && files is { IsAccepted: false } && !MessageHead.Fits(json.Length, limits.MessageBytes))
        {
            var path = TryWriteFile(MessageHead.Result(id), json.Length, file => file.Write(json.Span), isRequired: true);
            reply = new RpcReply(writer => writer.WriteString("path", path));
        }

        Send(MessageHead.Result(id), reply, onWritten);
    }

    /// <summary>Refuses further messages. Those that are queued are still written.</summary>
    public void Complete() => _lines.Writer.TryComplete();

    public async Task WriteAllAsync(Stream stream, CancellationToken cancellationToken)
    {
        List<OutgoingLine> batch = [];

        // A wait that can be cancelled always continues on another thread. Complete ends this one instead.
        while (await _lines.Reader.WaitToReadAsync(CancellationToken.None))
        {
            await WriteBatch.Ended;
            var length = TakeBatch(batch);
            if (batch is [var line])
            {
                await line.WriteAsync(stream, cancellationToken);
            }
            else
            {
                using var joined = new LineBuffer(length);
                batch.ForEach(part => joined.Write(part.Bytes.Span));
                await stream.WriteAsync(joined.Written, cancellationToken);
            }

            batch.ForEach(static written => written.Finish());
            batch.Clear();
        }
    }

    /// <summary>Takes the next line, and those after it that fit into the same write. A line with a descriptor is written alone.</summary>
    /// <returns>Their total length.</returns>
    private int TakeBatch(List<OutgoingLine> batch)
    {
        var length = 0;
        while (_lines.Reader.TryPeek(out var line)
            && (batch.Count == 0 || (length + line.Length <= BatchBytes && (line.Descriptor ?? batch[0].Descriptor) is null)))
        {
            _lines.Reader.TryRead(out _);
            batch.Add(line);
            length += line.Length;
        }

        return length;
    }

    private void SendFrame(MessageHead head, Action<Utf8JsonWriter> writeValue, uint stream, MessageBody body, Action? onWritten)
    {
        var frame = head.ToFrame(writeValue, stream, body.Bytes.Length);
        if ((long)frame.Length + body.Bytes.Length is var length && length > limits.MessageBytes)
        {
            throw new ModuleCallException(-Errno.TooLong, $"a message of {length} bytes is above the limit of {limits.MessageBytes}");
        }

        // A large body is written from its own memory, because a copy would cost more than a second write.
        var isCopied = length <= BatchBytes;
        frame.Write(isCopied ? body.Bytes.Span : []);
        var line = new OutgoingLine(frame.Written, null, _backlog, onWritten) { Buffer = frame, Body = isCopied ? null : body };
        EnqueueLine(head, line, line.Length);
    }

    /// <summary>The credit of all streams together can exceed the backlog, although the runner reads as fast as it can.</summary>
    private void SendStreamFrame(LineBuffer frame)
    {
        if (_streamed.TryTake(frame.Length))
        {
            Enqueue(new OutgoingLine(frame.Written, null, _streamed, null) { Buffer = frame });
        }
        else
        {
            onOverflow();
        }
    }

    private void EnqueueLine(MessageHead head, OutgoingLine line, int valueLength)
    {
        if (valueLength > ShortBytes && !head.IsNotification && !head.IsError)
        {
            Reserve(head, line.Length);
            Enqueue(line with { Budget = _buffered });
        }
        else
        {
            EnqueueToBacklog(line);
        }
    }

    private void EnqueueToBacklog(OutgoingLine line)
    {
        if (_backlog.TryTake(line.Length))
        {
            Enqueue(line);
        }
        else
        {
            onOverflow();
        }
    }

    private void Enqueue(OutgoingLine line)
    {
        if (!_lines.Writer.TryWrite(line))
        {
            onOverflow();
        }
    }

    private void Reserve(MessageHead head, int length)
    {
        if (_buffered.TryTake(length))
        {
            return;
        }

        // A result does not get EAGAIN, because callers repeat such a call, and this one has already run.
        var unread = $"{_buffered.Used >> 20} MiB of earlier messages";
        throw head.Method is null
            ? new ModuleCallException(
                -Errno.NoBufferSpace,
                $"the call ran, but its result was dropped because this module has not read {unread}; make fewer large calls at a time")
            : new ModuleCallException(-Errno.TryAgain, $"the module has not read {unread} yet; try again later");
    }

    /// <returns>Null if there is no space for the file, and the message can do without one.</returns>
    private string? TryWriteFile(MessageHead head, int length, Action<Stream> write, bool isRequired)
    {
        Reserve(head, length);
        try
        {
            return files!.Write(length, write, onDeleted: () => _buffered.Release(length));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _buffered.Release(length);
            return isRequired
                ? throw new ModuleCallException(
                    -Errno.InputOutput, $"a message of {length} bytes needs a file, which the manager cannot write: {error.Message}")
                : null;
        }
    }
}
