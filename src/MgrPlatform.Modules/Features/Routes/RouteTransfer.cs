using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.Threading;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>
/// The streams of one request. It aborts them when they are idle, have the wrong length, or outlast their run. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // The token source has no timer, and may be cancelled late.
internal sealed class RouteTransfer
#pragma warning restore CA1001
{
    // For a stream that a reload has not waited for, such as a short file that was requested just before it.
    private static readonly TimeSpan LastChance = TimeSpan.FromSeconds(2);

    // The module's code can then close its files, before its run is asked to shut down.
    private static readonly TimeSpan CleanUpTime = TimeSpan.FromMilliseconds(200);

    private readonly ModuleRun? _run;
    private readonly TimeProvider _time;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _aborted = new();
    private volatile BodyPipe? _request;
    private volatile BodyPipe? _response;
    private volatile bool _isEventStream;
    private ModuleCallException? _failure;

    /// <param name="run">The caller has entered it. Null for a response that no longer needs its run.</param>
    /// <param name="release">Called when the transfer has ended.</param>
    public RouteTransfer(ModuleRun? run, TimeSpan idleLimit, TimeProvider time, Action release)
    {
        (_run, _time) = (run, time);
        run?.TryEnter(joinsDrain: true);
        _ = WatchAsync(idleLimit, release);
    }

    public Task Ended => _ended.Task;

    public CancellationToken Aborted => _aborted.Token;

    /// <summary>Why the request cannot succeed, or null. A handler that stops reading its request is no such reason.</summary>
    public ModuleCallException? Failure =>
        Volatile.Read(ref _failure) ?? (_request?.Failure is { Errno: not -Errno.Canceled } failed ? failed : null);

    private long Progress => (_request?.Progress ?? 0) + (_response?.Progress ?? 0);

    /// <param name="check">Gets each part, and nothing for the end.</param>
    public async Task FollowRequestAsync(BodyPipe pipe, long? length, long maxLength, Action<ReadOnlyMemory<byte>>? check)
    {
        _request = pipe;
        await FollowAsync(pipe, length, maxLength, isEventStream: false, check);
        if (Failure is { } failure)
        {
            Abort(failure);
        }
    }

    /// <summary>The transfer ends with this stream.</summary>
    public async Task FollowResponseAsync(RouteReply reply, Action? check)
    {
        (_response, _isEventStream) = (reply.Body.Pipe!, reply.IsEventStream);
        if (Failure is { } failure)
        {
            Abort(failure);
        }

        await FollowAsync(reply.Body.Pipe!, reply.Length, long.MaxValue, reply.IsEventStream, _ =>
        {
            check?.Invoke();
            if (Failure is { } broken)
            {
                throw new ModuleCallException(broken.Errno, broken.Message);
            }
        });
        End();
    }

    public void End()
    {
        _request?.Cancel("the response is complete");
        _ended.TrySetResult();
    }

    private void Abort(ModuleCallException reason)
    {
        reason = Interlocked.CompareExchange(ref _failure, reason, null) ?? reason;
        _request?.Abort(reason);
        _response?.Abort(reason);
        _ = _aborted.CancelAsync();
    }

    private async Task FollowAsync(BodyPipe pipe, long? length, long maxLength, bool isEventStream, Action<ReadOnlyMemory<byte>>? check)
    {
        long total = 0;
        pipe.Check = part =>
        {
            total += part.Length;
            if (total > maxLength)
            {
                throw new ModuleCallException(-Errno.TooLong, $"it has more than {maxLength} bytes");
            }

            if (total > length || (part.IsEmpty && total < length))
            {
                var problem = $"its length is not the {length} bytes that were announced";
                throw new ModuleCallException(-Errno.InputOutput, problem, traceback: problem);
            }

            check?.Invoke(part);
        };
        if (_run is null)
        {
            await pipe.Ended;
        }
        else
        {
            await AbortWithRunAsync(_run, pipe, isEventStream);
        }
    }

    /// <summary>An event stream never finishes, so it gets no time for that. Its client reconnects.</summary>
    private async Task AbortWithRunAsync(ModuleRun run, BodyPipe pipe, bool isEventStream)
    {
        var (streams, began) = (run.Calls!.Streams, _time.GetTimestamp());
        var over = Task.WhenAny(pipe.Ended, run.Runner.Ended);
        _ = isEventStream ? Task.CompletedTask : streams.AddAsync(over);
        await Task.WhenAny(over, run.Closed);
        var left = streams.HadTime ? LastChance - _time.GetElapsedTime(began) : LastChance;
        if (!isEventStream && left > TimeSpan.Zero)
        {
            await over.CompletesWithinAsync(left, _time);
        }

        if (!pipe.Ended.IsCompleted)
        {
            Abort(new ModuleCallException(-Errno.TryAgain, $"module '{run.Plugin.Name}' is being reloaded or stopped"));
        }
    }

    private async Task WatchAsync(TimeSpan idleLimit, Action release)
    {
        var (seen, since) = (0L, _time.GetTimestamp());
        while (!await Ended.CompletesWithinAsync(idleLimit / 4, _time))
        {
            if (Progress != seen || (_isEventStream && _response is { IsWaitingForReader: false }))
            {
                (seen, since) = (Progress, _time.GetTimestamp());
            }
            else if (_time.GetElapsedTime(since) >= idleLimit)
            {
                Abort(new ModuleCallException(-Errno.TimedOut, $"no data was transferred for {idleLimit.TotalSeconds:0} s"));
            }
        }

        release();
        if (_run is not null)
        {
            await _run.Runner.Ended.CompletesWithinAsync(Failure is null ? TimeSpan.Zero : CleanUpTime, _time);
            _run.Leave();
        }
    }
}
