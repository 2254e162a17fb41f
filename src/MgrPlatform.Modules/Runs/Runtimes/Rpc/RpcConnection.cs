using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Runner;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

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

    private const int ReadBytes = 64 * 1024;
    private const string ParametersFile = "params" + MessageHead.FileSuffix;
    private const string ResultFile = "result" + MessageHead.FileSuffix;

    private static readonly TimeSpan FinalWriteTimeout = TimeSpan.FromSeconds(5);

    private readonly Stream _stream;
    private readonly IRpcHandler _handler;
    private readonly RpcLimits _limits;
    private readonly MessageFiles? _files;
    private readonly Outbox _outbox;
    private readonly RequestQueue _requests;
    private readonly ConcurrentDictionary<long, PendingReply> _calls = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly TaskCompletionSource<string> _reason = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _nextId;
    private Task _loops = Task.CompletedTask;
    private Task _writing = Task.CompletedTask;
    private volatile string? _lastWord;

    public RpcConnection(Stream stream, IRpcHandler handler, RpcLimits limits)
        : this(stream, handler, limits, files: null)
    {
    }

    internal RpcConnection(Stream stream, IRpcHandler handler, RpcLimits limits, MessageFiles? files)
    {
        _stream = stream;
        _handler = handler;
        _limits = limits;
        _files = files;
        _outbox = new Outbox(limits, files, () => End(_lastWord ?? "it stopped reading the manager's messages"));
        _requests = new RequestQueue(limits);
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
        var reply = new PendingReply(isRoute: method == "route");
        var hasEnded = _reason.Task.IsCompleted;
        _calls[id] = reply;
        try
        {
            _outbox.Send(MessageHead.Call(method, id), new RpcReply(writeParameters).WriteTo);
        }
        catch (ModuleCallException refused)
        {
            _calls.TryRemove(id, out _);
            reply.TrySetException(refused);
        }

        if (_reason.Task.IsCompletedSuccessfully && _calls.TryRemove(id, out _))
        {
            reply.TrySetException(new RpcException(_reason.Task.Result));
        }

        return new RunnerCall(reply.Task, () => Notify("cancel", writer => writer.WriteNumber("id", id)))
        {
            IsUnsent = hasEnded,
            ReleaseReply = () => reply.Memory?.Dispose(),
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
    public void Notify(string method, Action<Utf8JsonWriter> writeParameters) =>
        _outbox.Send(MessageHead.Call(method, null), new RpcReply(writeParameters).WriteTo);

    /// <summary>Ends the connection for <paramref name="reason"/>; the first reason stays.</summary>
    public void End(string reason)
    {
        if (!_reason.TrySetResult(reason))
        {
            return;
        }

        _requests.Close();
        _ended.Cancel();
        _outbox.Complete();
        foreach (var id in _calls.Keys)
        {
            if (_calls.TryRemove(id, out var call))
            {
                call.Fail(new RpcException(reason));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        End("");
        await _stream.DisposeAsync();
        await _loops; // The token source has no timer and is not disposed, because End may still use it on another thread.
    }

    /// <summary>Any message but a short one about a route may take long, and must not delay the writes of earlier ones.</summary>
    private static void ContinueBatchIf(bool isForwarded)
    {
        if (isForwarded)
        {
            WriteBatch.Begin();
        }
        else
        {
            WriteBatch.End();
        }
    }

    private async Task WriteAllAsync()
    {
        try
        {
            await _outbox.WriteAllAsync(_stream, _ended.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            await Ended.CompletesWithinAsync(FinalWriteTimeout); // The reader first takes what the other side sent before it closed.
            End("");
        }
    }

    private async Task ReadAllAsync()
    {
        long scanned = 0;
        var reader = PipeReader.Create(_stream, new StreamPipeReaderOptions(bufferSize: ReadBytes, leaveOpen: true));
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(_ended.Token);
                var buffer = TakeLines(read.Buffer, scanned);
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

    /// <returns>What follows the last line that was handled. It stops at a line that is too long.</returns>
    private ReadOnlySequence<byte> TakeLines(ReadOnlySequence<byte> buffer, long scanned)
    {
        try
        {
            while (buffer.Slice(scanned).PositionOf((byte)'\n') is { } end && buffer.Slice(0, end).Length <= _limits.MessageBytes)
            {
                OnLine(buffer.Slice(0, end));
                buffer = buffer.Slice(buffer.GetPosition(1, end));
                scanned = 0;
            }

            return buffer;
        }
        finally
        {
            WriteBatch.End();
        }
    }

    private string TooLong() => $"it sent a message above the limit of {_limits.MessageBytes} bytes";

    /// <summary>Lets the other side read what was wrong before the connection ends.</summary>
    private async Task EndWithReplyAsync(string reason)
    {
        _lastWord = reason;
        SendError(null, ParseError, "this is not JSON", -22, null);
        _outbox.Complete();
        await _writing.CompletesWithinAsync(FinalWriteTimeout, cancellationToken: _ended.Token);
        End(reason);
    }

    private void OnLine(ReadOnlySequence<byte> line)
    {
        if (line.IsEmpty)
        {
            return;
        }

        if (line.Length > Outbox.ShortBytes)
        {
            WriteBatch.End();
        }

        // The message outlives the pipe's buffer. Only a route's response is known to end, so only that returns to the pool.
        var length = (int)line.Length;
        var pooled = length > ReadBytes ? new LineBuffer(length) : null;
        var json = pooled?.GetMemory(length)[..length] ?? GC.AllocateUninitializedArray<byte>(length);
        line.CopyTo(json.Span);
        if (!Utf8.IsValid(json.Span))
        {
            throw new JsonException("it is not UTF-8");
        }

        LoneSurrogates.Replace(json.Span);
        JsonDocument document;
        try
        {
            document = LargeJson.Parse(json);
        }
        catch (JsonException) when (DeepMessage.Read(json.Span) is { } deep)
        {
            OnTooDeep(deep);
            return;
        }

        OnMessage(document.RootElement, length, pooled); // The document is not disposed, so that its values need no copy.
    }

    private void OnTooDeep(DeepMessage message)
    {
        if (message is { Id: { } request, IsResponse: false })
        {
            SendError(request, InvalidParams, DeepMessage.Problem, -Errno.Invalid, null);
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

    private void OnMessage(JsonElement message, int length, IDisposable? memory)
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
            ContinueBatchIf(methodValue.ValueEquals("call_route"u8) && !message.TryGetProperty(ParametersFile, out _));
            OnCall(id, methodValue.GetString()!, message, length);
        }
        else if (id is { } replied && _calls.TryRemove(replied, out var call))
        {
            ContinueBatchIf(call.IsRoute && !message.TryGetProperty(ResultFile, out _));
            call.Memory = memory;
            OnReply(call, message);
        }
        else if (CallParameters.TextOrNull(message, ResultFile) is { } unwanted)
        {
            _files?.Discard(unwanted); // The call was cancelled.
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

    private void OnReply(PendingReply call, JsonElement message)
    {
        try
        {
            if (CallParameters.TextOrNull(message, ResultFile) is { } path)
            {
                call.TrySetResult(TakeFile(path).Value);
            }
            else if (message.TryGetProperty("result", out var result))
            {
                call.TrySetResult(result);
            }
            else
            {
                call.TrySetException(RpcErrors.Read(message));
            }
        }
        catch (ModuleCallException unreadable)
        {
            call.TrySetException(unreadable);
        }
    }

    /// <summary>Takes a request or a notification.</summary>
    private void OnCall(long? id, string method, JsonElement message, int length)
    {
        JsonElement parameters;
        try
        {
            (parameters, length) = CallParameters.TextOrNull(message, ParametersFile) is { } path
                ? TakeFile(path)
                : (message.TryGetProperty("params", out var given) ? given : default, length);
        }
        catch (ModuleCallException unreadable) when (id is null)
        {
            _handler.OnDiscarded($"discarded a message from the module: {unreadable.Message}");
            return;
        }
        catch (ModuleCallException unreadable)
        {
            SendError(id, CallFailed, unreadable.Message, unreadable.Errno, null);
            return;
        }

        if (id is { } request)
        {
            OnRequest(request, method, parameters, length);
        }
        else if (method == "file_read")
        {
            _files?.Delete(CallParameters.TextOrNull(parameters, "path") ?? "");
        }
        else
        {
            _handler.Notify(method, parameters);
        }
    }

    private (JsonElement Value, int Length) TakeFile(string path) => _files is { IsAccepted: true }
        ? _files.Take(path)
        : throw new ModuleCallException(-Errno.Invalid, "a message can be a file only after 'hello' has declared 'message_files'");

    private void OnRequest(long id, string method, JsonElement parameters, int length)
    {
        if (_requests.Add(method, length, finish => _ = ReplyAsync(id, method, parameters, finish)) is { } refusal)
        {
            SendError(id, CallFailed, refusal, -Errno.TryAgain, null);
        }
    }

    /// <summary>Handles one request. The task never fails, and is cancelled with the connection.</summary>
    /// <param name="finish">Frees the request's slot once the response is written, so a slow reader slows its own calls.</param>
    private async Task ReplyAsync(long id, string method, JsonElement parameters, Action finish)
    {
        try
        {
            _outbox.SendResult(id, await _handler.CallAsync(method, parameters, _ended.Token), finish);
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

        void Fail(int code, string message, int errno, string? traceback) => SendError(id, code, message, errno, traceback, finish);
    }

    private void SendError(long? id, int code, string message, int errno, string? traceback, Action? onWritten = null)
    {
        if (_reason.Task.IsCompleted)
        {
            return;
        }

        try
        {
            _outbox.Send(MessageHead.Error(id), writer => RpcErrors.Write(writer, code, message, errno, traceback), onWritten);
        }
        catch (Exception error) when (error is ModuleCallException or ArgumentException)
        {
            SendError(id, code, "the reason is too long to be sent", errno, null, onWritten);
        }
    }
}
