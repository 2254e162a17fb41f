using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// JSON-RPC lines over one socket. Reading has a thread of its own, blocking: it must see the end of the connection
/// even when the module holds every pool thread, and it is the shortest way from the host to us.
/// </summary>
internal sealed class Connection : IHostChannel, IInPlaceChannel, IDescriptorSource, IDisposable
{
    private const int DefaultMessageBytes = 16 * 1024 * 1024;
    private static readonly TimeSpan CallLimit = TimeSpan.FromMinutes(10); // The host's own deadlines are far shorter.

    private readonly Socket _socket;
    private readonly SendQueue _outgoing;
    private readonly ConcurrentDictionary<long, PendingCall> _calls = new();
    private readonly SocketReceiver _receiver;
    private readonly LineReader _lines;
    private long _lastId;

    public Connection(Socket socket)
    {
        _socket = socket;
        _outgoing = new SendQueue(socket);
        _receiver = new SocketReceiver(socket);
        _lines = new LineReader(_receiver, DefaultMessageBytes);
    }

    /// <summary>Longest message in either direction.</summary>
    public int MessageBytes
    {
        get => _lines.MaxLength;
        set => _lines.MaxLength = value;
    }

    /// <summary>Where a value goes that is too large for a line. Null if the host takes no files.</summary>
    public string? MessageFolder { get; set; }

    public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
        AwaitAsync<JsonElement>(method, parameters, new PendingCall(read: null), cancellationToken);

    public ValueTask<T> CallAsync<T>(
        string method, JsonObject parameters, Func<JsonElement, T> read, CancellationToken cancellationToken) =>
        AwaitAsync<T>(method, parameters, new PendingCall(result => read(result)), cancellationToken);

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

    /// <summary>See <see cref="SendQueue.Send"/> for <paramref name="mayWait"/>.</summary>
    /// <exception cref="ModuleCallException">It is too large for a line, and cannot be written to a file.</exception>
    public void Reply(Message result, bool mayWait = false) => Send(result, "the response", mayWait);

    public void Fail(long? id, int code, string message, JsonObject? data) => _outgoing.Send(Message.Error(id, code, message, data).Line);

    public void WaitUntilSent(TimeSpan limit) => _outgoing.WaitUntilSent(limit);

    /// <summary>Reads until the connection ends. Answers go to their callers, all else to the handlers, in order, on this thread.</summary>
    /// <param name="onRequest">Gets id, method and params; must only hand over.</param>
    /// <param name="onNotification">Gets method and params; must only hand over.</param>
    public void Read(Action<long, string, JsonElement> onRequest, Action<string, JsonElement> onNotification)
    {
        while (_lines.TryRead(out var line))
        {
            using var document = Message.Parse(line);
            if (document is null)
            {
                Refuse(line.Span);
                continue;
            }

            var message = document.RootElement;
            var id = message.TryGetProperty("id", out var idElement) && idElement.ValueKind == JsonValueKind.Number
                ? idElement.GetInt64()
                : (long?)null;
            if (Replies.Text(message, "method") is { } method)
            {
                TakeCall(id, method, message, onRequest, onNotification);
            }
            else if (id is { } replied)
            {
                TakeResponse(replied, message);
            }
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

    private async ValueTask<T> AwaitAsync<T>(string method, JsonObject parameters, PendingCall reply, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastId);
        _calls[id] = reply;
        try
        {
            Send(Message.Request(id, method, parameters), method, mayWait: method == "call_route");

            // The host applies the called module's own deadline to the first two, and Ceph's modules have none. A transaction waits for
            // the earlier ones, each of which has a timeout.
            var isUnlimited = Debugger.IsAttached || method is "remote" or "call_route" or "begin_transaction";
            var limit = isUnlimited ? Timeout.InfiniteTimeSpan : CallLimit;
            return (T)(await reply.Task.WaitAsync(limit, cancellationToken).ConfigureAwait(false))!;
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

    private void Send(Message message, string subject, bool mayWait = false)
    {
        if (message.Length <= MessageBytes)
        {
            _outgoing.Send(message.Line, mayWait);
            return;
        }

        var folder = MessageFolder
            ?? throw new ModuleCallException(-7, $"{subject}: the message is larger than {MessageBytes} bytes, which is the limit");
        _outgoing.Send(message.ToFileLine(MessageFiles.Write(folder, message.Value)));
    }

    private void TakeCall(
        long? id, string method, JsonElement message,
        Action<long, string, JsonElement> onRequest, Action<string, JsonElement> onNotification)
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
            onRequest(request, method, parameters);
        }
        else
        {
            onNotification(method, parameters);
        }
    }

    private void TakeResponse(long id, JsonElement message)
    {
        _calls.TryRemove(id, out var waiting);
        try
        {
            // The file of a cancelled call is read too, so that the host deletes it.
            var result = ReadValue(message, "result", "result_file", outlivesLine: waiting is { KeepsResult: true });
            if (ReadError(message) is { } error)
            {
                waiting?.TrySetException(error);
            }
            else
            {
                waiting?.Complete(result);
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
