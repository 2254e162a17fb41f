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
internal sealed class Connection : IHostChannel, IDescriptorSource, IDisposable
{
    private const int DefaultMessageBytes = 16 * 1024 * 1024;
    private static readonly TimeSpan CallLimit = TimeSpan.FromMinutes(10); // The host's own deadlines are far shorter.

    private readonly Socket _socket;
    private readonly SendQueue _outgoing;
    private readonly ConcurrentDictionary<long, TaskCompletionSource<JsonElement>> _calls = new();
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

    public async ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastId);
        var reply = new TaskCompletionSource<JsonElement>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls[id] = reply;
        try
        {
            var message = Message.Request(id, method, parameters);
            if (message.Length > MessageBytes)
            {
                throw new ModuleCallException(
                    -7, $"{method}: the message is larger than {MessageBytes} bytes, which is the limit");
            }

            _outgoing.Send(message);
            var limit = Debugger.IsAttached ? Timeout.InfiniteTimeSpan : CallLimit;
            return await reply.Task.WaitAsync(limit, cancellationToken).ConfigureAwait(false);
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

    public void Notify(string method, JsonObject parameters)
    {
        var message = Message.Notification(method, parameters);
        if (message.Length <= MessageBytes)
        {
            _outgoing.Send(message);
        }
        else
        {
            Console.Error.WriteLine($"discarded a '{method}' message of {message.Length} bytes; the limit is {MessageBytes}");
        }
    }

    public SafeHandle? TakeDescriptor() => _receiver.TakeDescriptor();

    public void Reply(ReadOnlyMemory<byte> message) => _outgoing.Send(message);

    public void WaitUntilSent(TimeSpan limit) => _outgoing.WaitUntilSent(limit);

    /// <summary>Reads until the connection ends. Answers go to their callers, all else to the handlers, in order, on this thread.</summary>
    /// <param name="onRequest">Gets id, method and params; must only hand over.</param>
    /// <param name="onNotification">Gets method and params; must only hand over.</param>
    public void Read(Action<long, string, JsonElement> onRequest, Action<string, JsonElement> onNotification)
    {
        while (_lines.TryRead(out var line))
        {
            if (!Message.TryParse(line, out var message))
            {
                Refuse(line);
                continue;
            }

            var id = message.TryGetProperty("id", out var idElement) && idElement.ValueKind == JsonValueKind.Number
                ? idElement.GetInt64()
                : (long?)null;
            if (Replies.Text(message, "method") is { } method)
            {
                var parameters = message.TryGetProperty("params", out var given) ? given : default;
                if (id is { } requestId)
                {
                    onRequest(requestId, method, parameters);
                }
                else
                {
                    onNotification(method, parameters);
                }
            }
            else if (id is { } replied && _calls.TryRemove(replied, out var waiting))
            {
                Complete(waiting, message);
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

    /// <summary>Fails the call that an unreadable line belongs to. If there is none, the host logs the error.</summary>
    private void Refuse(ReadOnlySpan<byte> line)
    {
        if (DeepMessage.Read(line) is not { } deep)
        {
            Reply(Message.Error(null, -32700, "the line is not a JSON object", null));
        }
        else if (deep is { IsResponse: true, Id: { } id } && _calls.TryRemove(id, out var waiting))
        {
            waiting.TrySetException(new ModuleCallException(-ErrorCode.Invalid, DeepMessage.Problem));
        }
        else
        {
            Reply(Message.Error(deep.IsResponse ? null : deep.Id, -32602, DeepMessage.Problem, null));
        }
    }

    private static void Complete(TaskCompletionSource<JsonElement> waiting, JsonElement message)
    {
        if (!message.TryGetProperty("error", out var error) || error.ValueKind != JsonValueKind.Object)
        {
            waiting.TrySetResult(message.TryGetProperty("result", out var result) ? result : default);
            return;
        }

        var data = Replies.Member(error, "data") ?? default;
        var errno = (int)Replies.Integer(data, "errno");
        waiting.TrySetException(new ModuleCallException(
            errno == 0 ? -ErrorCode.Invalid : errno,
            Replies.Text(error, "message") ?? "the host refused the call",
            Replies.Text(data, "traceback")));
    }
}
