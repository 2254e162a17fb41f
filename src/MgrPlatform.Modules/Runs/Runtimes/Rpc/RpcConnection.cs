using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Runner;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>
/// JSON-RPC 2.0 in lines and frames, both directions over one stream (plugin-sdk/protocol, section 1). Every queue and length has a
/// bound; exceeding one affects this connection only.
/// </summary>
public sealed class RpcConnection : IAsyncDisposable
{
    internal const int ParseError = -32700;
    internal const int MethodNotFound = -32601;
    internal const int InvalidParams = -32602;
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
    private readonly RequestHandling _requests;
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
        _requests = new RequestHandling(handler, _outbox, limits, _ended.Token);
    }

    /// <summary>Completes with the reason when the connection has ended; empty when the other side simply closed it.</summary>
    public Task<string> Ended => _reason.Task;

    /// <summary>The number of outgoing requests that await a response.</summary>
    public int CallsInFlight => _calls.Count;

    /// <summary>The runner has declared in <c>hello</c> that it uses frames.</summary>
    internal bool TakesFrames { get; set; }

    private MessageFiles AcceptedFiles => _files is { IsAccepted: true }
        ? _files
        : throw new ModuleCallException(-Errno.Invalid, "a message can be a file only after 'hello' has declared 'message_files'");

    public void Start()
    {
        _writing = WriteAllAsync();
        _loops = Task.WhenAll(Task.Run(ReadAllAsync), _writing);
    }

    /// <summary>
    /// Sends a request. Its reply fails with <see cref="ModuleCallException"/> if the other side refused, or with <see
    /// cref="RpcException"/> if the connection closed first.
    /// </summary>
    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters) => Begin(method, writeParameters, body: null);

    /// <summary>The same with a body, which needs <see cref="TakesFrames"/>.</summary>
    internal RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody? body)
    {
        var id = Interlocked.Increment(ref _nextId);
        var reply = new PendingReply(isRoute: method == "route");
        var hasEnded = _reason.Task.IsCompleted;
        _calls[id] = reply;
        try
        {
            _outbox.Send(MessageHead.Call(method, id), new RpcReply(writeParameters) { Body = body });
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
            ReadBody = () => reply.Body,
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
        _ = Task.Run(() => _outbox.Streams.Close("its module has exited")); // The caller may hold a lock.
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

    private static string? FindBodyFile(JsonElement response) =>
        response.TryGetProperty("result", out var result) ? CallParameters.TextOrNull(result, "body_file") : null;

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
        var splitter = new MessageSplitter(_limits.MessageBytes);
        var reader = PipeReader.Create(_stream, new StreamPipeReaderOptions(bufferSize: ReadBytes, leaveOpen: true));
        try
        {
            while (true)
            {
                // The rest of a part then gets a buffer of its size, and one read.
                var read = splitter.AwaitedLength > ReadBytes
                    ? await reader.ReadAtLeastAsync(splitter.AwaitedLength, _ended.Token)
                    : await reader.ReadAsync(_ended.Token);
                var buffer = TakeMessages(splitter, read.Buffer);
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
        catch (Exception error) when (
            error is InvalidOperationException or FormatException or ModuleCallException or InvalidDataException)
        {
            // What JsonElement throws when a member is not of the documented kind.
            End($"it violated the runner protocol: {error.Message}");
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }

    /// <returns>What follows the last message that was handled. It stops at a line that is too long.</returns>
    private ReadOnlySequence<byte> TakeMessages(MessageSplitter splitter, ReadOnlySequence<byte> buffer)
    {
        try
        {
            while (splitter.TryTake(ref buffer, out var content, out var frame))
            {
                switch (frame)
                {
                    case not null when !TakesFrames:
                        throw new InvalidDataException("a frame is allowed only after 'hello' has declared 'frames'");
                    case { Kind: not FrameKind.Message } header:
                        _outbox.Streams.Handle(header, content);
                        break;
                    default:
                        OnLine(content, frame);
                        break;
                }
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
        _requests.SendError(null, ParseError, "this is not JSON", -22, null);
        _outbox.Complete();
        await _writing.CompletesWithinAsync(FinalWriteTimeout, cancellationToken: _ended.Token);
        End(reason);
    }

    private void OnLine(ReadOnlySequence<byte> content, FrameHeader? frame)
    {
        var line = content.Slice(0, frame?.HeadLength ?? content.Length);
        if (line.IsEmpty)
        {
            return;
        }

        if (line.Length > Outbox.ShortBytes)
        {
            WriteBatch.End();
        }

        // The message outlives the pipe's buffer.
        var length = (int)line.Length;
        Memory<byte> json = GC.AllocateUninitializedArray<byte>(length);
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
            Accept(isResponse: false)?.Dispose();
            OnTooDeep(deep);
            return;
        }

        // The document is not disposed, so that its values need no copy.
        var message = document.RootElement.ValueKind == JsonValueKind.Object
            ? document.RootElement
            : throw new JsonException("a message must be an object");
        OnMessage(message, length, Accept(isResponse: !message.TryGetProperty("method", out _)));

        MessageBody? Accept(bool isResponse) =>
            frame is { } header ? _outbox.Streams.Accept(header, content.Slice(length), isResponse) : null;
    }

    private void OnTooDeep(DeepMessage message)
    {
        if (message is { Id: { } request, IsResponse: false })
        {
            _requests.SendError(request, InvalidParams, DeepMessage.Problem, -Errno.Invalid, null);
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

    private void OnMessage(JsonElement message, int length, MessageBody? body)
    {
        long? id = message.TryGetProperty("id", out var idValue) && idValue.ValueKind == JsonValueKind.Number
            && idValue.TryGetInt64(out var number)
            ? number
            : null;
        if (message.TryGetProperty("method", out var methodValue) && methodValue.ValueKind == JsonValueKind.String)
        {
            ContinueBatchIf(methodValue.ValueEquals("call_route"u8) && !message.TryGetProperty(ParametersFile, out _));
            OnCall(id, methodValue.GetString()!, message, length, body);
            return;
        }

        if (body is not null && (id is null || _calls.GetValueOrDefault(id.Value) is { IsRoute: false }))
        {
            throw new InvalidDataException("only the response to 'route' can be a frame");
        }

        if (id is { } replied && _calls.TryRemove(replied, out var call))
        {
            ContinueBatchIf(call.IsRoute && !message.TryGetProperty(ResultFile, out _));
            OnReply(call, message, body);
            return;
        }

        body?.Dispose();
        if ((CallParameters.TextOrNull(message, ResultFile) ?? FindBodyFile(message)) is { } unwanted)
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

    private void OnReply(PendingReply call, JsonElement message, MessageBody? body)
    {
        try
        {
            var result = CallParameters.TextOrNull(message, ResultFile) is { } path ? AcceptedFiles.Take(path).Value
                : message.TryGetProperty("result", out var given) ? given
                : throw RpcErrors.Read(message);
            if (body is { Pipe: null } && FindBodyFile(message) is { } file)
            {
                body = new MessageBody { File = AcceptedFiles.Open(file) };
            }

            call.Body = body;
            call.TrySetResult(result);
        }
        catch (ModuleCallException failed)
        {
            body?.Dispose();
            call.TrySetException(failed);
        }
    }

    /// <summary>Takes a request or a notification.</summary>
    private void OnCall(long? id, string method, JsonElement message, int length, MessageBody? body)
    {
        if (body is not null && (id is null || message.TryGetProperty(ParametersFile, out _)))
        {
            throw new InvalidDataException("a frame cannot have a notification, or parameters in a file");
        }

        JsonElement parameters;
        try
        {
            (parameters, length) = CallParameters.TextOrNull(message, ParametersFile) is { } path
                ? AcceptedFiles.Take(path)
                : (message.TryGetProperty("params", out var given) ? given : default, length);
        }
        catch (ModuleCallException unreadable) when (id is null)
        {
            _handler.OnDiscarded($"discarded a message from the module: {unreadable.Message}");
            return;
        }
        catch (ModuleCallException unreadable)
        {
            _requests.SendError(id, CallFailed, unreadable.Message, unreadable.Errno, null);
            return;
        }

        if (id is { } request)
        {
            _requests.Add(request, method, parameters, length, body);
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
}
