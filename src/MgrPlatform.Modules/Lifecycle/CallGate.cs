namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Chooses the run for a call into a module, and holds the call while a run is being replaced. Thread-safe.</summary>
internal sealed class CallGate(ModuleAgent agent, TimeProvider time)
{
    private static readonly TimeSpan JoinDelay = TimeSpan.FromSeconds(1);

    private int _heldCalls;

    /// <summary>Takes a place in the current run, which the caller must give back with <see cref="ModuleRun.Leave"/>.</summary>
    /// <param name="onlyReads">Such a call need not wait for the run's predecessor, unless that has state which the run lacks.</param>
    /// <returns>Null when there is no run, or it did not open in time; see <see cref="ModuleAgent.WhyUnavailable"/>.</returns>
    public async ValueTask<ModuleRun?> EnterAsync(Func<ModuleRun, bool> onlyReads, CancellationToken cancellationToken)
    {
        while (agent.Current is { } run)
        {
            var mayEnter = run.IsOpen || (onlyReads(run) && !run.Declarations.ImportsState && !run.IsOutdated);
            if (!mayEnter && !await HoldAsync(run, cancellationToken))
            {
                return null;
            }

            if (run == agent.Current && run.TryEnter())
            {
                return run;
            }

            await Task.Yield(); // It is being retired: the route to its successor is set already, or about to be.
        }

        return null;
    }

    /// <summary>The predecessor's last command may be waiting for this very call, so a long drain takes the call too.</summary>
    public async ValueTask<ModuleRun?> EnterForModuleAsync(CancellationToken cancellationToken)
    {
        if (agent.Current is { IsOpen: false } successor && agent.Runs.Succession.Draining is { } predecessor)
        {
            await successor.Opened.WaitAsync(JoinDelay, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (predecessor.TryEnter(joinsDrain: true))
            {
                return predecessor;
            }
        }

        return await EnterAsync(static _ => false, cancellationToken);
    }

    /// <summary>Waits until the run opens, is retired or exits. The limit outlasts the deadline of the predecessor's commands.</summary>
    private async Task<bool> HoldAsync(ModuleRun run, CancellationToken cancellationToken)
    {
        var limits = run.Limits;
        Task decided = Task.WhenAny(run.Opened, run.Closed, run.Runner.Ended);
        if (Interlocked.Increment(ref _heldCalls) <= limits.QueueLength + limits.Concurrency)
        {
            var timeout = RunSuccession.MaxDrainOf(run) + limits.ShutdownTimeout + limits.StartTimeout;
            await decided.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Interlocked.Decrement(ref _heldCalls);
        return decided.IsCompleted;
    }
}
