using System.Buffers;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>
/// Sends a mounted application's response in one frame if it can, and otherwise as a stream. ASP.NET Core also flushes a body that it is
/// about to end, so the first bytes are held for a moment. Thread-safe for one writer.
/// </summary>
#pragma warning disable CA1001 // The token source has no timer, and the application may keep its token.
internal sealed class ResponseSender(ResponseHead head)
#pragma warning restore CA1001
{
    private const int MaxHeldBytes = 64 << 10;
    private static readonly TimeSpan HoldTime = TimeSpan.FromMilliseconds(5);

    // The serializer flushes every value. With a longer time, many requests share one wake-up of the timer thread.
    private static readonly TimeSpan JsonHoldTime = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _aborted = new();

    // The thread that ends the response also sends it, because a switch of threads would cost more.
    private readonly TaskCompletionSource<(JsonObject, MessageBody)> _response = new();
    private ArrayBufferWriter<byte>? _held;
    private ITimer? _timer;
    private BodyPipe? _pipe;
    private Task _sendingHeld = Task.CompletedTask;
    private bool _isEnded;

    /// <summary>Completes with the whole response, or with the start of a stream.</summary>
    public Task<(JsonObject Result, MessageBody Body)> Response => _response.Task;

    /// <summary>Cancelled if the client leaves before the response has ended.</summary>
    public CancellationToken Aborted => _aborted.Token;

    /// <summary>False if the first flush must start the stream at once.</summary>
    public bool MayHold { get; set; } = true;

    /// <summary>The head must have started. It waits while the client is behind.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        if (data.IsEmpty || TryHold(data.Span) || StartStream() is not { } pipe)
        {
            return;
        }

        try
        {
            await _sendingHeld.WaitAsync(cancellationToken).ConfigureAwait(false);
            await pipe.WriteAsync(data, cancellationToken).ConfigureAwait(false);
        }
        catch (ModuleCallException)
        {
            Disconnect();
        }
        catch (OperationCanceledException)
        {
            // An unknown part of the data was sent, so the body can never be complete.
            Disconnect();
            Fail(new ModuleCallException(-ErrorCode.Canceled, "a write of the response was cancelled"));
            throw;
        }
    }

    /// <summary>Makes sure that the head and the bytes so far are sent soon, even if nothing follows.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            if (_pipe is not null || _isEnded)
            {
                return;
            }

            var type = head.Headers.ContentType.ToString();
            if (MayHold && !RouteHeaderRules.IsEventStream(type))
            {
                var time = type.StartsWith("application/json;", StringComparison.Ordinal) ? JsonHoldTime : HoldTime;
                _timer ??= TimeProvider.System.CreateTimer(
                    static sender => ((ResponseSender)sender!).StartStream(), this, time, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        StartStream();
    }

    /// <summary>Ends the response normally, unless the client has left.</summary>
    public async ValueTask CompleteAsync()
    {
        if (_aborted.IsCancellationRequested || !TryEnd())
        {
            return;
        }

        if (_pipe is null)
        {
            _response.SetResult((head.Result!, new MessageBody { Bytes = _held?.WrittenMemory ?? default }));
            return;
        }

        await _sendingHeld.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _pipe.Complete();
    }

    /// <summary>A client gets what was flushed and then an abort, whether or not those bytes were still held.</summary>
    /// <inheritdoc cref="Fail"/>
    public async ValueTask<bool> FailAfterFlushAsync(ModuleCallException failure)
    {
        if (_timer is not null)
        {
            StartStream();
        }

        await _sendingHeld.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Fail(failure);
    }

    /// <returns>False if the host will not learn of the failure, because the response is over.</returns>
    public bool Fail(ModuleCallException failure)
    {
        if (!TryEnd())
        {
            return false;
        }

        _pipe?.Abort(failure);
        return _pipe is null ? _response.TrySetException(failure) : _pipe.Failure == failure;
    }

    /// <summary>Signals that the client has left. Work that goes on after the response is not cancelled.</summary>
    public void Disconnect()
    {
        lock (_lock)
        {
            if (!_isEnded)
            {
                _ = _aborted.CancelAsync();
            }
        }
    }

    private bool TryHold(ReadOnlySpan<byte> data)
    {
        lock (_lock)
        {
            if (_pipe is not null || (long)(_held?.WrittenCount ?? 0) + data.Length > MaxHeldBytes)
            {
                return false;
            }

            (_held ??= new ArrayBufferWriter<byte>(data.Length)).Write(data);
            return true;
        }
    }

    /// <returns>Null if the response has ended without a stream, or if a stream would have no reader.</returns>
    private BodyPipe? StartStream()
    {
        lock (_lock)
        {
            if (_pipe is not null || _isEnded || _aborted.IsCancellationRequested)
            {
                return _pipe;
            }

            _pipe = new BodyPipe();
            _pipe.Aborted.UnsafeRegister(static sender => ((ResponseSender)sender!).Disconnect(), this);
            _sendingHeld = _pipe.WriteAsync(_held?.WrittenMemory ?? default, CancellationToken.None).AsTask();
        }

        _response.SetResult((head.Result!, new MessageBody { Pipe = _pipe }));
        return _pipe;
    }

    private bool TryEnd()
    {
        lock (_lock)
        {
            _timer?.Dispose();
            var wasOpen = !_isEnded;
            _isEnded = true;
            return wasOpen;
        }
    }
}
