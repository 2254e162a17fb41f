using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// JSON-RPC lines and frames over one socket. Reading has a thread of its own, blocking: it must see the end of the connection
/// even when the module holds every pool thread, and it is the shortest way from the host to us.
/// </summary>
internal sealed class Connection : IHostChannel, IBodyChannel, IDescriptorSource, IDisposable
{
    private const int DefaultMessageBytes = 16 * 1024 * 1024;
    private static readonly TimeSpan CallLimit = TimeSpan.FromMinutes(10); // The host's own deadlines are far shorter.

    private readonly Socket _socket;
    private readonly SendQueue _outgoing;
    private readonly ConcurrentDictionary<long, PendingCall> _calls = new();
    private readonly SocketReceiver _receiver;
    private readonly LineReader _lines;
    private readonly StreamTable _streams;
    private long _lastId;

    public Connection(Socket socket)
    {
        _socket = socket;
        _outgoing = new SendQueue(socket);
        _receiver = new SocketReceiver(socket);
        _lines = new LineReader(_receiver, DefaultMessageBytes);
        _streams = new StreamTable(frame => _outgoing.Send(frame), isHost: false);
    }

    /// <summary>Takes a request of the host. Its body is null unless it came in a frame.</summary>
    public delegate void RequestHandler(long id, string method, JsonElement parameters, MessageBody? body);

    /// <summary>Longest message in either direction.</summary>
    public int MessageBytes
    {
        get => _lines.MaxLength;
        set => _lines.MaxLength = value;
    }

    /// <summary>Where a value goes that is too large for a line. Null if the host takes no files.</summary>
    public string? MessageFolder { get; set; }

    public async ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
        (await AwaitAsync(method, parameters, body: null, cancellationToken).ConfigureAwait(false)).Result;

    public ValueTask<(JsonElement Result, MessageBody Body)> CallAsync(
        string method, JsonObject parameters, MessageBody body, CancellationToken cancellationToken) =>
        AwaitAsync(method, parameters, body, cancellationToken);

    public void Notify(string method, JsonObject parameters)
    {
        try
        {
            Send(Message.Notification(method, parameters), method);
        }
        catch (ModuleCallException error)
        {
            Console.Error.WriteLine($"discarded a message: {error.Message}");
        }
    }

    public SafeHandle? TakeDescriptor() => _receiver.TakeDescriptor();

    /// <exception cref="ModuleCallException">It is too large for a line, and cannot be written to a file.</exception>
    public void Reply(Message result) => Send(result, "the response");

    /// <summary>Responds to a request for a route. See <see cref="SendQueue.Send"/> for <paramref name="mayWait"/>.</summary>
    /// <exception cref="ModuleCallException">The body is too large for a frame, and cannot be written to a file.</exception>
    public void Reply(long id, JsonObject result, MessageBody body, bool mayWait)
    {
        if (body.Bytes.Length > MessageBody.MaxWholeBytes && MessageFolder is { } folder)
        {
            try
            {
                (result["body_file"], body) = (MessageFiles.Write(folder, body.Bytes.Span), MessageBody.Empty);
            }
            catch (ModuleCallException) when (body.Bytes.Length < MessageBytes)
            {
                // A full disk must not fail a response that fits in a frame.
            }
        }

        SendFrame(Message.Result(id, result), body, "the response", mayWait);
    }

    public void Fail(long? id, int code, string message, JsonObject? data) => _outgoing.Send(Message.Error(id, code, message, data).Line);

    public void WaitUntilSent(TimeSpan limit) => _outgoing.WaitUntilSent(limit);

    /// <summary>Reads until the connection ends. Answers go to their callers, all else to the handlers, in order, on this thread.</summary>
    /// <param name="onRequest">Gets id, method and params; must only hand over.</param>
    /// <param name="onNotification">Gets method and params; must only hand over.</param>
    public void Read(RequestHandler onRequest, Action<string, JsonElement> onNotification)
    {
        try
        {
            while (_lines.TryRead(out var content, out var frame))
            {
                if (frame is { Kind: not FrameKind.Message } header)
                {
                    _streams.Handle(header, new ReadOnlySequence<byte>(content));
                }
                else
                {
                    TakeMessage(content, frame, onRequest, onNotification);
                }
            }
        }
        finally
        {
            _streams.Close("the connection to the manager has ended");
        }
    }

    /// <summary>Ends <see cref="Read"/>.</summary>
    public void HangUp()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // It has ended already.
        }
    }

    public void Dispose() => _socket.Dispose();

    private async ValueTask<(JsonElement Result, MessageBody Body)> AwaitAsync(
        string method, JsonObject parameters, MessageBody? body, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastId);
        var reply = _calls[id] = new PendingCall();
        try
        {
            if (body is null)
            {
                Send(Message.Request(id, method, parameters), method);
            }
            else
            {
                SendFrame(Message.Request(id, method, parameters), body, method, mayWait: true);
            }

            // The host applies the called module's own deadline to the first two, and Ceph's modules have none. A transaction waits for
            // the earlier ones, each of which has a timeout.
            var isUnlimited = Debugger.IsAttached || method is "remote" or "call_route" or "begin_transaction";
            var limit = isUnlimited ? Timeout.InfiniteTimeSpan : CallLimit;
            return await reply.Task.WaitAsync(limit, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!reply.TrySetCanceled(cancellationToken))
        {
            return await reply.Task.ConfigureAwait(false); // The result has just arrived, and its stream must not be lost.
        }
        catch (TimeoutException)
        {
            throw new ModuleCallException(
                -ErrorCode.TimedOut, $"the manager did not respond to {method} within {CallLimit.TotalMinutes} minutes");
        }
        finally
        {
            _calls.TryRemove(id, out _);
        }
    }

    private void Send(Message message, string subject)
    {
        if (message.Length <= MessageBytes)
        {
            _outgoing.Send(message.Line);
            return;
        }

        var folder = MessageFolder ?? throw TooLarge(subject);
        _outgoing.Send(message.ToFileLine(MessageFiles.Write(folder, message.Value)));
    }

    private void SendFrame(Message message, MessageBody body, string subject, bool mayWait)
    {
        using var head = message.Line;
        void Queue(uint stream) => _outgoing.Send(
            (long)FrameHeader.Bytes + head.Length + body.Bytes.Length <= MessageBytes
                ? FrameHeader.Create(FrameKind.Message, stream, head.Written.Span, body.Bytes.Span)
                : throw TooLarge(subject),
            mayWait);
        if (body.Pipe is { } pipe)
        {
            _streams.Send(pipe, Queue);
        }
        else
        {
            Queue(0);
        }
    }

    private ModuleCallException TooLarge(string subject) =>
        new(-7, $"{subject}: the message is larger than {MessageBytes} bytes, which is the limit");

    private void TakeMessage(
        ReadOnlyMemory<byte> content, FrameHeader? frame, RequestHandler onRequest, Action<string, JsonElement> onNotification)
    {
        var line = content[..(frame?.HeadLength ?? content.Length)];
        using var document = Message.Parse(line);
        var method = document is null ? null : Replies.Text(document.RootElement, "method");
        var body = frame is { } header ? _streams.Accept(header, new(content[line.Length..]), isResponse: method is null) : null;
        if (document?.RootElement is not { } message)
        {
            body?.Dispose();
            Refuse(line.Span);
            return;
        }

        var id = message.TryGetProperty("id", out var idElement) && idElement.ValueKind == JsonValueKind.Number
            ? idElement.GetInt64()
            : (long?)null;
        if (method is not null)
        {
            TakeCall(id, method, message, body, onRequest, onNotification);
        }
        else if (id is { } replied)
        {
            TakeResponse(replied, message, body ?? MessageBody.Empty);
        }
    }

    private void TakeCall(
        long? id, string method, JsonElement message, MessageBody? body, RequestHandler onRequest,
        Action<string, JsonElement> onNotification)
    {
        JsonElement parameters;
        try
        {
            parameters = ReadValue(message, "params", "params_file", outlivesLine: true);
        }
        catch (ModuleCallException error)
        {
            // Without a notification's change, the module would keep stale data.
            Fail(id ?? throw new InvalidDataException(error.Message), -32000, error.Message, new JsonObject { ["errno"] = error.Errno });
            return;
        }

        if (id is { } request)
        {
            onRequest(request, method, parameters, body);
        }
        else
        {
            onNotification(method, parameters);
        }
    }

    private void TakeResponse(long id, JsonElement message, MessageBody body)
    {
        _calls.TryRemove(id, out var waiting);
        try
        {
            // The file of a cancelled call is read too, so that the host deletes it.
            var result = ReadValue(message, "result", "result_file", outlivesLine: waiting is not null);
            if (ReadError(message) is { } error)
            {
                waiting?.TrySetException(error);
            }
            else if (waiting?.TrySetResult((result, body)) != true)
            {
                body.Dispose();
            }
        }
        catch (ModuleCallException unreadable)
        {
            waiting?.TrySetException(unreadable);
        }
    }

    private JsonElement ReadValue(JsonElement message, string member, string fileMember, bool outlivesLine)
    {
        if (Replies.Text(message, fileMember) is not { } path)
        {
            return !message.TryGetProperty(member, out var value) ? default : outlivesLine ? value.Clone() : value;
        }

        try
        {
            return MessageFiles.Read(path);
        }
        finally
        {
            Notify("file_read", new JsonObject { ["path"] = path });
        }
    }

    /// <summary>Fails the call that an unreadable line belongs to. If there is none, the host logs the error.</summary>
    private void Refuse(ReadOnlySpan<byte> line)
    {
        if (DeepMessage.Read(line) is not { } deep)
        {
            Fail(null, -32700, "the line is not a JSON object", null);
        }
        else if (deep is { IsResponse: true, Id: { } id } && _calls.TryRemove(id, out var waiting))
        {
            waiting.TrySetException(new ModuleCallException(-ErrorCode.Invalid, DeepMessage.Problem));
        }
        else
        {
            Fail(deep.IsResponse ? null : deep.Id, -32602, DeepMessage.Problem, null);
        }
    }

    private static ModuleCallException? ReadError(JsonElement message)
    {
        if (!message.TryGetProperty("error", out var error) || error.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        var data = Replies.Member(error, "data") ?? default;
        var errno = (int)Replies.Integer(data, "errno");
        return new ModuleCallException(
            errno == 0 ? -ErrorCode.Invalid : errno,
            Replies.Text(error, "message") ?? "the host refused the call",
            Replies.Text(data, "traceback"));
    }
}
