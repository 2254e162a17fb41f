using System.Runtime.InteropServices;
using System.Text.Json;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Runtimes.Rpc;

/// <summary>The messages that a runner has not read yet, in order. A large value goes into a file. Thread-safe.</summary>
/// <param name="files">Null if the connection has no place for files.</param>
/// <param name="onOverflow">Called when the runner has left too much unread.</param>
internal sealed class Outbox(RpcLimits limits, MessageFiles? files, Action onOverflow)
{
    /// <summary>A message up to this size is never refused, so that pings and errors pass while large messages wait.</summary>
    public const int ShortBytes = 4096;

    private readonly ByteBudget _buffered = new(limits.BufferBytes);
    private readonly ByteBudget _backlog = new(limits.OutboxBytes);
    private readonly Channel<OutgoingLine> _lines = Channel.CreateBounded<OutgoingLine>(new BoundedChannelOptions(limits.OutboxMessages)
    {
        SingleReader = true,
        FullMode = BoundedChannelFullMode.Wait,

        // The sender's thread writes the message if the socket has room, because waking another thread costs more than the write.
        AllowSynchronousContinuations = true,
    });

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

        var isRefusable = value.Length > ShortBytes && !head.IsNotification && !head.IsError;
        var line = head.ToLine(value);
        if (isRefusable)
        {
            Reserve(head, line.Length);
            Enqueue(new OutgoingLine(line, descriptor, _buffered, onWritten));
        }
        else
        {
            EnqueueToBacklog(new OutgoingLine(line, descriptor, _backlog, onWritten));
        }
    }

    /// <summary>Queues the response to a request.</summary>
    /// <exception cref="ModuleCallException">As for <see cref="Send"/>.</exception>
    public void SendResult(long id, RpcReply reply, Action onWritten)
    {
        if (reply.LargeValue is { } json && files is { IsAccepted: false } && !MessageHead.Fits(json.Length, limits.MessageBytes))
        {
            var path = TryWriteFile(MessageHead.Result(id), json.Length, file => file.Write(json.Span), isRequired: true);
            reply = new RpcReply(writer => writer.WriteString("path", path));
        }

        Send(MessageHead.Result(id), reply.WriteTo, onWritten, reply.Descriptor);
    }

    /// <summary>Refuses further messages. Those that are queued are still written.</summary>
    public void Complete() => _lines.Writer.TryComplete();

    public async Task WriteAllAsync(Stream stream, CancellationToken cancellationToken)
    {
        // A wait that can be cancelled always continues on another thread. Complete ends this one instead.
        await foreach (var line in _lines.Reader.ReadAllAsync(CancellationToken.None))
        {
            await line.WriteAsync(stream, cancellationToken);
            line.Budget.Release(line.Bytes.Length);
            line.OnWritten?.Invoke();
        }
    }

    private void EnqueueToBacklog(OutgoingLine line)
    {
        if (_backlog.TryTake(line.Bytes.Length))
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
