using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Unicode;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Runner;

namespace MgrPlatform.Modules.Runtimes.Rpc;

/// <summary>
/// JSON-RPC 2.0, one message per line, both directions over one stream (plugin-sdk/protocol, section 1). Every queue and length has a
/// bound; exceeding one affects this connection only.
/// </summary>
public sealed class RpcConnection : IAsyncDisposable
{
    internal const int ParseError = -32700;
    internal const int MethodNotFound = -32601;
    internal const int InvalidParams = -32602;
    private const string JsonTypeError = "System.Text.Json.Rethrowable"; // JsonElement's Source for a value of another type.
    internal const int CallFailed = -32000;

    private static readonly TimeSpan FinalWriteTimeout = TimeSpan.FromSeconds(5);

    private readonly Stream _stream;
    private readonly IRpcHandler _handler;
    private readonly RpcLimits _limits;
    private readonly OutboxRoom _room;
    private readonly Channel<OutgoingLine> _outbox;
    private readonly ConcurrentDictionary<long, TaskCompletionSource<JsonElement>> _calls = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly TaskCompletionSource<string> _reason = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _nextId;
    private int _requestsInFlight;
    private Task _loops = Task.CompletedTask;
    private Task _writing = Task.CompletedTask;
    private volatile string? _lastWord;

    public RpcConnection(Stream stream, IRpcHandler handler, RpcLimits limits)
    {
        _stream = stream;
        _handler = handler;
        _limits = limits;
        _room = new OutboxRoom(limits.OutboxBytes);
        _outbox = Channel.CreateBounded<OutgoingLine>(new BoundedChannelOptions(limits.OutboxMessages)
        {
            SingleReader = true,
            FullMode = BoundedChannelFullMode.Wait,

            // The sender's thread writes the message if the socket has room, because waking another thread costs more than the write.
            AllowSynchronousContinuations = true,
        });
    }

    /// <summary>Completes with the reason when the connection has ended; empty when the other side simply closed it.</summary>
    public Task<string> Ended => _reason.Task;

    /// <summary>The number of outgoing requests that await a response.</summary>
    public int CallsInFlight => _calls.Count;

    public void Start()
    {
        _writing = WriteAllAsync();
        _loops = Task.WhenAll(Task.Run(ReadAllAsync), _writing);
    }

    /// <summary>
    /// Sends a request. Its reply fails with <see cref="ModuleCallException"/> if the other side refused, or with <see
    /// cref="RpcException"/> if the connection closed first.
    /// </summary>
    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters)
    {
        var id = Interlocked.Increment(ref _nextId);
        var reply = new TaskCompletionSource<JsonElement>(TaskCreationOptions.RunContinuationsAsynchronously);
        var hasEnded = _reason.Task.IsCompleted;
        _calls[id] = reply;
        try
        {
            Enqueue(RpcLines.Message(method, id, writeParameters));
        }
        catch (ModuleCallException tooLong)
        {
            _calls.TryRemove(id, out _);
            reply.TrySetException(tooLong);
        }

        if (_reason.Task.IsCompletedSuccessfully && _calls.TryRemove(id, out _))
        {
            reply.TrySetException(new RpcException(_reason.Task.Result));
        }

        return new RunnerCall(reply.Task, () => Notify("cancel", writer => writer.WriteNumber("id", id)))
        {
            IsUnsent = hasEnded,
            Forget = () =>
            {
                if (_calls.TryRemove(id, out var call))
                {
                    call.TrySetResult(default);
                }
            },
        };
    }

    /// <summary>Sends a notification; never waits. A connection whose outbox is full ends.</summary>
    public void Notify(string method, Action<Utf8JsonWriter> writeParameters) => Enqueue(RpcLines.Message(method, null, writeParameters));

    /// <summary>Ends the connection for <paramref name="reason"/>; the first reason stays.</summary>
    public void End(string reason)
    {
        if (!_reason.TrySetResult(reason))
        {
            return;
        }

        _ended.Cancel();
        _outbox.Writer.TryComplete();
        foreach (var id in _calls.Keys)
        {
            if (_calls.TryRemove(id, out var call))
            {
                call.TrySetException(new RpcException(reason));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        End("");
        await _stream.DisposeAsync();
        await _loops; // The token source has no timer and is not disposed, because End may still use it on another thread.
    }

    private void Enqueue(ReadOnlyMemory<byte> line, SafeHandle? descriptor = null)
    {
        if (line.Length > _limits.MessageBytes)
        {
            throw new ModuleCallException(-7, $"a message of {line.Length} bytes is above the limit of {_limits.MessageBytes}");
        }

        if (!_room.Take(line.Length) || !_outbox.Writer.TryWrite(new OutgoingLine(line, descriptor)))
        {
            End(_lastWord ?? "it stopped reading the manager's messages");
        }
    }

    private async Task WriteAllAsync()
    {
        try
        {
            // A wait that can be cancelled always continues on another thread. End completes the channel instead.
            await foreach (var line in _outbox.Reader.ReadAllAsync(CancellationToken.None))
            {
                await line.WriteAsync(_stream, _ended.Token);
                _room.Release(line.Bytes.Length);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            await Task.WhenAny(Ended, Task.Delay(FinalWriteTimeout)); // The reader first takes what the other side sent before it closed.
            End("");
        }
    }

    private async Task ReadAllAsync()
    {
        long scanned = 0;
        var reader = PipeReader.Create(_stream, new StreamPipeReaderOptions(bufferSize: 16 * 1024, leaveOpen: true));
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(_ended.Token);
                var buffer = read.Buffer;
                while (buffer.Slice(scanned).PositionOf((byte)'\n') is { } end)
                {
                    var line = buffer.Slice(0, end);
                    if (line.Length > _limits.MessageBytes)
                    {
                        End(TooLong());
                        return;
                    }

                    OnLine(line);
                    buffer = buffer.Slice(buffer.GetPosition(1, end));
                    scanned = 0;
                }

                scanned = buffer.Length; // A long line arrives in many pieces; scan each only once.

                if (buffer.Length > _limits.MessageBytes)
                {
                    End(TooLong());
                    return;
                }

                reader.AdvanceTo(buffer.Start, buffer.End);
                if (read.IsCompleted)
                {
                    End("");
                    return;
                }
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            End("");
        }
        catch (JsonException error)
        {
            await EndWithReplyAsync($"it sent a line that is not JSON ({error.Message.Split('.')[0]})");
        }
        catch (Exception error) when (error is InvalidOperationException or FormatException or ModuleCallException)
        {
            // What JsonElement throws when a member is not of the documented kind.
            End($"it violated the runner protocol: {error.Message}");
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }

    private string TooLong() => $"it sent a message above the limit of {_limits.MessageBytes} bytes";

    /// <summary>Lets the other side read what was wrong before the connection ends.</summary>
    private async Task EndWithReplyAsync(string reason)
    {
        _lastWord = reason;
        TryEnqueueError(null, ParseError, "this is not JSON", -22, null);
        _outbox.Writer.TryComplete();
        await Task.WhenAny(_writing, Task.Delay(FinalWriteTimeout, _ended.Token));
        End(reason);
    }

    private void OnLine(ReadOnlySequence<byte> line)
    {
        if (line.IsEmpty)
        {
            return;
        }

        var json = line.ToArray(); // A copy: the answer outlives the pipe's buffer.
        if (!Utf8.IsValid(json))
        {
            throw new JsonException("it is not UTF-8");
        }

        LoneSurrogates.Replace(json);
        JsonDocument document;
        try
        {
            document = JsonDocument.Parse(json.AsMemory());
        }
        catch (JsonException) when (DeepMessage.Read(json) is { } deep)
        {
            OnTooDeep(deep);
            return;
        }

        using (document)
        {
            OnMessage(document.RootElement);
        }
    }

    private void OnTooDeep(DeepMessage message)
    {
        if (message is { Id: { } request, IsResponse: false })
        {
            TryEnqueueError(request, InvalidParams, DeepMessage.Problem, -Errno.Invalid, null);
        }
        else if (message.Id is { } replied && _calls.TryRemove(replied, out var call))
        {
            call.TrySetException(new ModuleCallException(-Errno.Invalid, DeepMessage.Problem));
        }
        else
        {
            _handler.OnDiscarded($"discarded a message from the module: {DeepMessage.Problem}");
        }
    }

    private void OnMessage(JsonElement message)
    {
        if (message.ValueKind != JsonValueKind.Object)
        {
            throw new JsonException("a message must be an object");
        }

        long? id = message.TryGetProperty("id", out var idValue) && idValue.ValueKind == JsonValueKind.Number
            && idValue.TryGetInt64(out var number)
            ? number
            : null;
        if (message.TryGetProperty("method", out var methodValue) && methodValue.ValueKind == JsonValueKind.String)
        {
            var parameters = message.TryGetProperty("params", out var given) ? given.Clone() : default;
            OnRequest(id, methodValue.GetString()!, parameters);
        }
        else if (id is { } replied && _calls.TryRemove(replied, out var call))
        {
            OnReply(call, message);
        }
        else if (id is null && message.TryGetProperty("error", out var error))
        {
            _handler.OnDiscarded($"the module's runner discarded a message from the manager: {error}");
        }
        else if (!message.TryGetProperty("result", out _) && !message.TryGetProperty("error", out _))
        {
            throw new JsonException("a message must be a request, a notification or a response");
        }
    }

    private static void OnReply(TaskCompletionSource<JsonElement> call, JsonElement message)
    {
        if (message.TryGetProperty("result", out var result))
        {
            call.TrySetResult(result.Clone());
            return;
        }

        if (!message.TryGetProperty("error", out var error) || error.ValueKind != JsonValueKind.Object)
        {
            call.TrySetException(new ModuleCallException(-22, "the response has neither result nor error"));
            return;
        }

        var code = error.TryGetProperty("code", out var codeValue) && codeValue.ValueKind == JsonValueKind.Number
            && codeValue.TryGetInt32(out var value)
            ? value
            : CallFailed;
        var text = error.TryGetProperty("message", out var messageValue) && messageValue.ValueKind == JsonValueKind.String
            ? messageValue.GetString()!
            : "no reason given";
        int? errno = null;
        string? traceback = null;
        if (error.TryGetProperty("data", out var data) && data.ValueKind == JsonValueKind.Object)
        {
            errno = data.TryGetProperty("errno", out var errnoValue) && errnoValue.ValueKind == JsonValueKind.Number
                && errnoValue.TryGetInt32(out var errnoNumber) ? errnoNumber : null;
            traceback = data.TryGetProperty("traceback", out var trace) && trace.ValueKind == JsonValueKind.String
                ? trace.GetString()
                : null;
            if (data.TryGetProperty("file", out var file) && file.ValueKind == JsonValueKind.String)
            {
                var line = data.TryGetProperty("line", out var lineValue) && lineValue.ValueKind == JsonValueKind.Number
                    ? $", line {lineValue}"
                    : "";
                text += $" ({file.GetString()}{line})";
            }
        }

        call.TrySetException(RpcException.FromError(code, text, errno, traceback));
    }

    private void OnRequest(long? id, string method, JsonElement parameters)
    {
        if (id is not { } request)
        {
            _handler.Notify(method, parameters);
            return;
        }

        if (Interlocked.Increment(ref _requestsInFlight) > _limits.RequestsInFlight)
        {
            Interlocked.Decrement(ref _requestsInFlight);
            var refusal = $"more than {_limits.RequestsInFlight} calls are in progress; try again later";
            Enqueue(RpcLines.Error(request, CallFailed, refusal, -11));
            return;
        }

        _ = ReplyAsync(request, method, parameters);
    }

    /// <summary>Handles one request. The task never fails, and is cancelled with the connection.</summary>
    private async Task ReplyAsync(long id, string method, JsonElement parameters)
    {
        var holdsSlot = true;
        try
        {
            var result = await _handler.CallAsync(method, parameters, _ended.Token);
            var line = RpcLines.Result(id, result);
            if (result.WaitsForRoom)
            {
                await _room.WhenFitsAsync(line.Length, () => Respond(line, result.Descriptor), _ended.Token);
                return;
            }

            Respond(line, result.Descriptor);
        }
        catch (OperationCanceledException)
        {
            Fail(CallFailed, "the call was cancelled", -125, null);
        }
        catch (ModuleCallException error)
        {
            var code = error.Errno == -38 ? MethodNotFound : CallFailed;
            Fail(code, error.Message, error.Errno, error.Traceback);
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException { Source: JsonTypeError })
        {
            // The parameters were not of the documented shape.
            Fail(InvalidParams, $"bad params for {method}: {error.Message}", -22, null);
        }
#pragma warning disable CA1031 // Any failure in the host (a full disk, a lost backend) must produce an error response,
        // or the module would wait forever.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _handler.OnDiscarded($"the manager failed to handle {method}: {error}");
            Fail(CallFailed, $"the manager failed to handle {method}: {error.Message}", -5, null);
        }
        finally
        {
            _handler.OnResponseSent(method, parameters);
        }

        void Respond(byte[] line, SafeHandle? descriptor)
        {
            FreeSlot();
            Enqueue(line, descriptor);
        }

        void Fail(int code, string message, int errno, string? traceback)
        {
            FreeSlot();
            TryEnqueueError(id, code, message, errno, traceback);
        }

        // Before the response is queued: a runner that has read it may send its next request at once.
        void FreeSlot()
        {
            if (holdsSlot)
            {
                holdsSlot = false;
                Interlocked.Decrement(ref _requestsInFlight);
            }
        }
    }

    private void TryEnqueueError(long? id, int code, string message, int errno, string? traceback)
    {
        if (_reason.Task.IsCompleted)
        {
            return;
        }

        var line = RpcLines.Error(id, code, message, errno, traceback);
        Enqueue(line.Length <= _limits.MessageBytes ? line : RpcLines.Error(id, code, "the reason is too long to be sent", errno));
    }
}
