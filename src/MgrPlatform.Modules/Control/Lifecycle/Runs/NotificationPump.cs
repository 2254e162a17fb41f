using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// Sends notifications to a run, at most one of a type at a time. What happens meanwhile is merged into the latest, or for types where each
/// event counts, queued with a bound; a slow module delays only itself. Thread-safe, never waits.
/// </summary>
internal sealed class NotificationPump(
    IRunner runner, IEnumerable<string> types, TimeProvider time, Action<string, ModuleCallException> onFailure)
{
    /// <summary>A balancer plan causes a notification for each OSD, and <c>restful</c> waits for the one of its own command.</summary>
    public const int QueueLength = 32_768;

    private readonly Dictionary<string, TypeState> _types = types.Distinct()
        .ToDictionary(type => type, _ => new TypeState(), StringComparer.Ordinal);
    private long _dropped;

    /// <summary>Queued events that were lost because the module is too slow.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    public void Offer(BackendEvent.Notified notified)
    {
        if (!_types.TryGetValue(notified.Type, out var state))
        {
            return;
        }

        lock (state)
        {
            if (state is { SentAt: null, IsPaused: false })
            {
                Send(state, notified);
                return;
            }

            if (!NotifyTypes.IsQueued(notified.Type))
            {
                state.Waiting.Clear();
            }
            else if (state.Waiting.Count == QueueLength)
            {
                state.Waiting.Dequeue();
                Interlocked.Increment(ref _dropped);
            }

            state.Waiting.Enqueue(notified);
        }
    }

    /// <summary>Waits until the run has handled its first notification of a declared type, and sends one if it has had none.</summary>
    /// <param name="timeout">Counts from when it was sent, so a handler that hangs does not delay every caller.</param>
    /// <returns>False if no notification of this type has been handled without an error.</returns>
    public async Task<bool> WhenFirstHandledAsync(string type, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var state = _types[type];
        lock (state)
        {
            if (state.SentAt is { } sent)
            {
                timeout -= time.GetElapsedTime(sent);
            }
            else if (!state.FirstReply.Task.IsCompleted && state.Waiting.Count == 0)
            {
                Offer(new BackendEvent.Notified(type, JsonValue.Create(""), 0));
            }
        }

        if (timeout > TimeSpan.Zero)
        {
            await state.FirstReply.Task.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        lock (state)
        {
            return state.LastHandled > 0;
        }
    }

    /// <summary>From now on, <see cref="HasCaughtUp"/> waits for the next notification of this declared type.</summary>
    /// <param name="notified">That notification; null if the backend has yet to announce one.</param>
    public void CatchUp(string type, BackendEvent.Notified? notified)
    {
        var state = _types[type];
        lock (state)
        {
            state.Awaited = state.Sent + 1;
            if (notified is not null)
            {
                Offer(notified);
            }
        }
    }

    /// <summary>Whether the run has replied to a notification that was sent after <see cref="CatchUp"/>.</summary>
    public bool HasCaughtUp(string type, bool mustSucceed)
    {
        var state = _types[type];
        lock (state)
        {
            return (mustSucceed ? state.LastHandled : state.LastReplied) >= state.Awaited;
        }
    }

    /// <summary>While it is paused, notifications wait as they do for a busy module.</summary>
    public void SetPaused(bool isPaused)
    {
        // A command in progress may be waiting for the completion of one that it has sent.
        foreach (var (_, state) in _types.Where(static type => type.Key != NotifyTypes.Command))
        {
            lock (state)
            {
                state.IsPaused = isPaused;
                if (state is { SentAt: null, IsPaused: false } && state.Waiting.TryDequeue(out var next))
                {
                    Send(state, next);
                }
            }
        }
    }

    /// <summary>Passes the notifications that still wait to the run that replaces this one.</summary>
    public void MoveTo(NotificationPump successor)
    {
        foreach (var state in _types.Values)
        {
            lock (state)
            {
                while (state.Waiting.TryDequeue(out var next))
                {
                    successor.Offer(next);
                }
            }
        }
    }

    /// <summary>The type that the module has been handling longest, and for how long; null when it handles none.</summary>
    public (string Type, TimeSpan Since)? Oldest()
    {
        (string, TimeSpan)? oldest = null;
        foreach (var (type, state) in _types)
        {
            lock (state)
            {
                if (state.SentAt is { } sent && (oldest is null || time.GetElapsedTime(sent) > oldest.Value.Item2))
                {
                    oldest = (type, time.GetElapsedTime(sent));
                }
            }
        }

        return oldest;
    }

    private void Send(TypeState state, BackendEvent.Notified notified)
    {
        state.SentAt = time.GetTimestamp();
        state.Sent++;
        var call = runner.Begin("notify", writer =>
        {
            writer.WriteString("type", notified.Type);
            writer.WritePropertyName("id");
            notified.Id.WriteTo(writer);
            writer.WriteNumber("version", notified.Version);
        });
        _ = AwaitAsync(state, notified.Type, call); // Every call in progress completes when the run exits.
    }

    private async Task AwaitAsync(TypeState state, string type, RunnerCall call)
    {
        try
        {
            await call.Reply;
            lock (state)
            {
                state.LastHandled = state.Sent;
            }
        }
        catch (ModuleCallException error)
        {
            onFailure(type, error);
        }
        catch (RpcException)
        {
            return; // The run is over; what waits goes with it.
        }
        finally
        {
            state.FirstReply.TrySetResult();
        }

        lock (state)
        {
            (state.SentAt, state.LastReplied) = (null, state.Sent);
            if (state.Waiting.TryDequeue(out var next))
            {
                Send(state, next);
            }
        }
    }

    private sealed class TypeState
    {
        public Queue<BackendEvent.Notified> Waiting { get; } = new();

        public TaskCompletionSource FirstReply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>How many were sent. The following are numbers of notifications in that order.</summary>
        public long Sent { get; set; }

        public long LastReplied { get; set; }

        public long LastHandled { get; set; }

        public long Awaited { get; set; } = long.MaxValue;

        public long? SentAt { get; set; }

        public bool IsPaused { get; set; }
    }
}
