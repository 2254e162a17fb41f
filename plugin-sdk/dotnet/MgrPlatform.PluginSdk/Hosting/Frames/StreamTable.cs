using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>The open streams of one connection, in both directions. The host and the .NET runner use it. Thread-safe.</summary>
/// <param name="send">Queues a frame, and disposes it later.</param>
/// <param name="isHost">The host alone chooses a file's range, and keeps the details of a module's failure from other modules.</param>
internal sealed class StreamTable(Action<LineBuffer> send, bool isHost)
{
    // More than the requests that a runner may have in progress, together with the open streams that the host allows.
    private const int MaxIncoming = 8192;
    private const int MaxTextLength = 64 << 10;

    private readonly ConcurrentDictionary<uint, BodyPipe> _incoming = new();
    private readonly ConcurrentDictionary<uint, BodyPipe> _outgoing = new();
    private volatile ModuleCallException? _closed;
    private uint _lastNumber;

    /// <summary>The body of a message frame.</summary>
    /// <exception cref="InvalidDataException">The other side has violated the protocol.</exception>
    public MessageBody Accept(FrameHeader header, ReadOnlySequence<byte> data, bool isResponse)
    {
        var number = header.Stream;
        if (number == 0)
        {
            return MessageBody.CopyOf(data, isResponse);
        }

        var pipe = new BodyPipe();
        if (_incoming.Count >= MaxIncoming || !_incoming.TryAdd(number, pipe))
        {
            throw new InvalidDataException($"stream {number} is already open, or more than {MaxIncoming} streams are");
        }

        pipe.OnCredit = bytes => Send(FrameKind.Credit, number, writer =>
        {
            writer.WriteNumber("bytes", bytes);
            if (pipe.Range is var (offset, length))
            {
                writer.WriteNumber("offset", offset);
                writer.WriteNumber("length", length);
                pipe.Range = null;
            }
        });
        pipe.Aborted.UnsafeRegister(_ => SendFailure(FrameKind.Cancel, _incoming, number, pipe), null);
        AbortIfClosed(pipe);
        return new MessageBody { Pipe = pipe };
    }

    /// <summary>Sends a message and its stream. The action queues the message frame with the stream's number.</summary>
    public void Send(BodyPipe pipe, Action<uint> sendMessage)
    {
        uint number;
        do
        {
            number = Interlocked.Increment(ref _lastNumber);
        }
        while (number == 0 || !_outgoing.TryAdd(number, pipe));

        try
        {
            sendMessage(number);
            AbortIfClosed(pipe);
        }
        catch (ModuleCallException unsent)
        {
            pipe.Abort(unsent);
            throw;
        }
        finally
        {
            _ = SendPartsAsync(number, pipe);
        }
    }

    /// <summary>Takes any frame but a message. The thread that reads the connection calls it, and it never waits.</summary>
    /// <exception cref="InvalidDataException">The other side has violated the protocol.</exception>
    public void Handle(FrameHeader header, ReadOnlySequence<byte> content)
    {
        var number = header.Stream;
        switch (header.Kind)
        {
            case FrameKind.Part when _incoming.TryGetValue(number, out var pipe) && !pipe.TryWrite(content):
                throw new InvalidDataException($"a part of stream {number} exceeds its credit");
            case FrameKind.End when _incoming.TryRemove(number, out var pipe):
                pipe.Complete();
                break;
            case FrameKind.Abort when ReadHead(content) is var head && _incoming.TryRemove(number, out var pipe):
                pipe.Abort(new(-ErrorCode.InputOutput, Replies.Text(head, "message") ?? "it has failed", Replies.Text(head, "traceback")));
                break;
            case FrameKind.Cancel when ReadHead(content) is var head && _outgoing.TryRemove(number, out var pipe):
                pipe.Cancel(Replies.Text(head, "message") ?? "it was cancelled");
                break;
            case FrameKind.Credit when ReadHead(content) is var head && _outgoing.TryGetValue(number, out var pipe):
                AddCredit(number, pipe, head);
                break;
            default:
                break; // The part was taken, or its stream is over.
        }
    }

    /// <summary>Aborts all streams, because the connection has ended.</summary>
    public void Close(string reason)
    {
        _closed = new ModuleCallException(-ErrorCode.InputOutput, reason);
        foreach (var pipe in _incoming.Values.Concat(_outgoing.Values))
        {
            AbortIfClosed(pipe);
        }
    }

    private static JsonElement ReadHead(ReadOnlySequence<byte> content)
    {
        try
        {
            return JsonElement.Parse(content.ToArray()) is { ValueKind: JsonValueKind.Object } head ? head : throw new JsonException();
        }
        catch (JsonException error)
        {
            throw new InvalidDataException("the head of a frame is not a JSON object", error);
        }
    }

    private static string Cut(string text) => text[..Math.Min(text.Length, MaxTextLength)];

    private void AddCredit(uint number, BodyPipe pipe, JsonElement head)
    {
        if (!isHost && Replies.Member(head, "offset") is not null)
        {
            pipe.Range = (Replies.Integer(head, "offset"), Replies.Integer(head, "length"));
        }

        if (!pipe.TryAddCredit(int.CreateSaturating(Replies.Integer(head, "bytes"))))
        {
            throw new InvalidDataException($"the credit of stream {number} must be positive, and at most {BodyPipe.WindowBytes} in total");
        }
    }

    private void AbortIfClosed(BodyPipe pipe)
    {
        if (_closed is { } reason)
        {
            pipe.Abort(reason);
        }
    }

    private async Task SendPartsAsync(uint number, BodyPipe pipe)
    {
        try
        {
            while (await pipe.ReadAsync().ConfigureAwait(false) is { } part)
            {
                new FrameHeader(FrameKind.Part, number, 0, BodyPipe.DataOf(part).Length).WriteTo(part);
                send(part);
            }

            _outgoing.TryRemove(number, out _);
            send(FrameHeader.Create(FrameKind.End, number, []));
        }
        catch (ModuleCallException)
        {
            SendFailure(FrameKind.Abort, _outgoing, number, pipe);
        }
    }

    /// <summary>A stream that is no longer in its table was ended by the other side.</summary>
    private void SendFailure(FrameKind kind, ConcurrentDictionary<uint, BodyPipe> table, uint number, BodyPipe pipe)
    {
        if (!table.TryRemove(KeyValuePair.Create(number, pipe)) || _closed is not null)
        {
            return;
        }

        var failure = pipe.Failure!;
        Send(kind, number, writer =>
        {
            writer.WriteString("message", isHost && failure.Traceback is not null ? "the module has failed" : Cut(failure.Message));
            if (!isHost && failure.Traceback is { } traceback)
            {
                writer.WriteString("traceback", Cut(traceback));
            }
        });
    }

    private void Send(FrameKind kind, uint number, Action<Utf8JsonWriter> writeMembers)
    {
        var frame = FrameHeader.Reserve(256);
        using (var writer = new Utf8JsonWriter(frame))
        {
            writer.WriteStartObject();
            writeMembers(writer);
            writer.WriteEndObject();
        }

        new FrameHeader(kind, number, frame.Length - FrameHeader.Bytes, 0).WriteTo(frame);
        send(frame);
    }
}
