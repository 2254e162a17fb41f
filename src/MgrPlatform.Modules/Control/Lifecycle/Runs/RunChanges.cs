using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// Keeps one run from changing anything before its predecessor is gone, or after it was stopped. Thread-safe.
/// </summary>
/// <remarks>
/// A change simply waits for the run's turn, except in a constructor: the predecessor is stopped only after that has returned. Such a load
/// is therefore given up, and repeated after the predecessor's exit.
/// </remarks>
internal sealed class RunChanges(ModuleAgent agent, int run, bool hasPredecessor = false)
{
    public const string BeingReplaced = "this run of the module is being replaced, so nothing was changed";

    private readonly Lock _lock = new();

    // The connection's limit on requests in progress bounds this queue.
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private bool _hasTurn = !hasPredecessor;
    private (int Errno, string Reason)? _seal;
    private int _begunWrites;
    private int _writes;
    private volatile RunPhase _phase;

    /// <summary>A copy of the machine's value, for other threads.</summary>
    public RunPhase Phase => _phase;

    /// <summary>Completes when the clients of the runs that had exited before this one loaded are blocklisted.</summary>
    public Task EarlierFence { get; init; } = Task.CompletedTask;

    public Func<bool> CanReachMonitors { get; init; } = static () => true;

    /// <summary>A change was refused and none was made, so the calls into this run can safely be repeated in the next one.</summary>
    public bool WasRefusedWithoutActing { get; private set; }

    /// <summary>How many of its writes were stored.</summary>
    public int Writes => Volatile.Read(ref _writes);

    /// <summary>How many of its writes were allowed, whatever their result.</summary>
    public int BegunWrites => Volatile.Read(ref _begunWrites);

    private bool IsStopped => _phase is RunPhase.Superseded or RunPhase.Dismissed or RunPhase.Drained or RunPhase.Killed;

    public void SetPhase(RunPhase phase)
    {
        TaskCompletionSource[] refused = [];
        lock (_lock)
        {
            _phase = phase;
            if (IsStopped)
            {
                refused = [.. _waiting];
                _waiting.Clear();
            }
        }

        Array.ForEach(refused, waiter => waiter.SetException(Refuse()));
    }

    /// <summary>Refuses all further writes to its store and options with this error. It may still change the cluster.</summary>
    /// <returns>The final value of <see cref="BegunWrites"/>.</returns>
    public int Seal(int errno, string reason)
    {
        lock (_lock)
        {
            _seal ??= (errno, reason);
            return _begunWrites;
        }
    }

    /// <summary>Makes a write to the module's own store or options.</summary>
    /// <param name="write">It must not be cancellable, because the next run needs to know when it is over.</param>
    public async Task WriteAsync(Func<Task> write, CancellationToken cancellationToken)
    {
        await WaitForTurnAsync("writes to its store or options", cancellationToken);
        lock (_lock)
        {
            _begunWrites += _seal is var (errno, reason) ? throw new ModuleCallException(-errno, reason) : 1;
        }

        await agent.Writes.RunAsync(write).WaitAsync(cancellationToken);
        Interlocked.Increment(ref _writes);
    }

    /// <param name="what">Completes the sentence "The module …".</param>
    /// <exception cref="ModuleCallException">The run was stopped first.</exception>
    public async Task WaitForTurnAsync(string what, CancellationToken cancellationToken)
    {
        await EarlierFence.WaitAsync(cancellationToken);
        TaskCompletionSource turn;
        lock (_lock)
        {
            if (IsStopped)
            {
                throw Refuse();
            }

            if (_hasTurn)
            {
                return;
            }

            if (_phase == RunPhase.Loading && !CanReachMonitors())
            {
                // The predecessor would be stopped for a run that cannot start until the outage is over.
                throw new ModuleCallException(-Errno.TryAgain, "the monitors cannot be reached");
            }

            // Its continuation runs synchronously, which keeps the changes in their order.
            turn = new TaskCompletionSource();
            _waiting.Enqueue(turn);
        }

        if (_phase == RunPhase.Loading)
        {
            var line = $"the module {what} while it loads, so its previous run is stopped first; do that in 'serve' instead";
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, line);
            agent.Post(new ModuleInput.RunMustLoadAlone(run));
        }

        await turn.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Lets the changes that wait, and all later ones, proceed.</summary>
    public void GiveTurn()
    {
        while (TakeWaiter() is { } waiter)
        {
            waiter.SetResult();
        }
    }

    private TaskCompletionSource? TakeWaiter()
    {
        lock (_lock)
        {
            // Not earlier, or a new change could overtake one that waits.
            _hasTurn |= _waiting.Count == 0;
            return _waiting.TryDequeue(out var waiter) ? waiter : null;
        }
    }

    private ModuleCallException Refuse()
    {
        WasRefusedWithoutActing = !_hasTurn;
        return new ModuleCallException(-Errno.TryAgain, BeingReplaced);
    }
}
