using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Logs;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// Keeps one run from changing anything before its predecessor is gone, or after it was stopped. Thread-safe.
/// </summary>
/// <remarks>
/// A change simply waits for the run's turn, except in a constructor: the predecessor is stopped only after that has returned. Such a load
/// is therefore given up, and repeated after the predecessor's exit. Older levels have <see cref="MayOverlap"/>, and
/// other <see cref="ConstructorWrites"/>.
/// </remarks>
internal sealed class RunChanges(ModuleAgent agent, int run, bool hasPredecessor = false)
{
    private const long MaxDeferredSize = 32 << 20;
    private const int SizeOfEntry = 1024;

    private readonly Lock _lock = new();
    private readonly Queue<Func<Task?>> _deferred = [];

    // The connection's limit on requests in progress bounds this queue.
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private bool _hasTurn = !hasPredecessor;
    private long _deferredSize;
    private volatile bool _isOutdated;
    private int _writes;
    private volatile RunPhase _phase;

    /// <summary>A copy of the machine's value, for other threads.</summary>
    public RunPhase Phase => _phase;

    /// <summary>Completes when the clients of the runs that had exited before this one loaded are blocklisted.</summary>
    public Task EarlierFence { get; init; } = Task.CompletedTask;

    public Func<bool> CanReachMonitors { get; init; } = static () => true;

    /// <summary>A change was refused and none was made, so the calls into this run can safely be repeated in the next one.</summary>
    public bool WasRefusedWithoutActing { get; private set; }

    /// <summary>Below level 0.9, a constructor sends commands at once, because the old code must survive a failed load.</summary>
    public bool MayOverlap { get; init; }

    public ConstructorWrites ConstructorWrites { get; init; }

    /// <summary>Its constructor wanted to write, so its load was given up.</summary>
    public bool HasStoppedForWrite { get; private set; }

    public bool HasDeferredWrites
    {
        get
        {
            lock (_lock)
            {
                return _deferred.Count > 0;
            }
        }
    }

    /// <summary>Its commands need not wait for its turn.</summary>
    public bool ActsAtOnce => MayOverlap && _phase == RunPhase.Loading;

    /// <summary>What it has in memory is older than its stored data. It may change the cluster, but not its store or options.</summary>
    public bool IsOutdated
    {
        get => _isOutdated;
        set => _isOutdated = value;
    }

    /// <summary>The keys that its constructor wrote while a migration was due. These writes were not stored.</summary>
    public ConcurrentDictionary<string, bool> DroppedKeys { get; } = new(StringComparer.Ordinal);

    /// <summary>How many of its writes were stored.</summary>
    public int Writes => Volatile.Read(ref _writes);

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

        agent.Writes.EndLoad(run);
        Array.ForEach(refused, waiter => waiter.SetException(Refuse()));
    }

    /// <summary>Makes a write to the module's own store or options.</summary>
    /// <param name="write">It must not be cancellable, because the next run needs to know when it is over.</param>
    /// <param name="key">Null for the host's own records.</param>
    /// <param name="size">In characters.</param>
    public async Task WriteAsync(Func<Task> write, string? key, int size, CancellationToken cancellationToken)
    {
        Task? Begin() => agent.Writes.TryBegin(write, run, key);
        if (TryDefer(Begin, size))
        {
            return;
        }

        // A command that the old run has begun may be about to store something that this constructor should have read.
        // During an outage the wait fails at once, where the write would hang until the load times out.
        var isAtOnce = ConstructorWrites == ConstructorWrites.AtOnce && _phase == RunPhase.Loading
            && !agent.Gate.HasChangingCall && CanReachMonitors();
        var written = isAtOnce ? Begin() : null;
        if (written is null)
        {
            HasStoppedForWrite |= _phase == RunPhase.Loading && !_hasTurn && CanReachMonitors();
            await WaitForTurnAsync("writes to its store or options", cancellationToken);
            written = !_isOutdated ? Begin()! : throw new ModuleCallException(
                -Errno.Stale, "the module's stored data has changed since this run loaded, so the run may not write to it");
        }

        await written.WaitAsync(cancellationToken);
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

    /// <summary>Stores the constructor's writes in their order. After a failure, it is as if the constructor had crashed there.</summary>
    public async Task StoreDeferredAsync()
    {
        while (TakeDeferred() is { } write)
        {
            await write()!;
        }
    }

    /// <summary>Lets the changes that wait, and all later ones, proceed.</summary>
    public void GiveTurn()
    {
        while (TakeWaiter() is { } waiter)
        {
            waiter.SetResult();
        }
    }

    private bool TryDefer(Func<Task?> write, int size)
    {
        lock (_lock)
        {
            if (ConstructorWrites != ConstructorWrites.Deferred || _hasTurn || _phase != RunPhase.Loading || !CanReachMonitors())
            {
                return false;
            }

            _deferredSize += size + SizeOfEntry;
            if (_deferredSize > MaxDeferredSize)
            {
                return false;
            }

            _deferred.Enqueue(write);
            return true;
        }
    }

    private Func<Task?>? TakeDeferred()
    {
        lock (_lock)
        {
            return !IsStopped && _deferred.TryDequeue(out var write) ? write : null;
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
        return new ModuleCallException(-Errno.TryAgain, "this run of the module is being replaced, so nothing was changed");
    }
}
