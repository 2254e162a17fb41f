using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>Chooses the run for a call into a module, and holds the call while a run is being replaced. Thread-safe.</summary>
internal sealed class CallGate(ModuleAgent agent, TimeProvider time)
{
    private static readonly TimeSpan JoinDelay = TimeSpan.FromSeconds(1);

    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _heldCalls;
    private int _watches;

    /// <summary>The number of calls that wait for a run to open.</summary>
    public int Held => Volatile.Read(ref _heldCalls);

    /// <summary>The agent's loop calls it after each step, so that the held calls look for a run again.</summary>
    public void SignalChange() =>
        Interlocked.Exchange(ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>During the watch of an upgrade, calls also wait after a failure, because the previous version is then restored.</summary>
    public void BeginWatch() => Interlocked.Increment(ref _watches);

    public void EndWatch()
    {
        Interlocked.Decrement(ref _watches);
        SignalChange();
    }

    /// <summary>Makes a call into the current run.</summary>
    /// <param name="onlyReads">Such a call need not wait for the run's predecessor, unless that has state which the run lacks.</param>
    /// <param name="whenUnavailable">There is no run, or it did not open in time; see <see cref="ModuleAgent.WhyUnavailable"/>.</param>
    public Task<T> CallAsync<T>(
        Func<ModuleRun, bool> onlyReads, Func<ModuleRun, Task<T>> call, Func<T> whenUnavailable, CancellationToken cancellationToken) =>
        CallAsync(onlyReads, needsServing: null, call, whenUnavailable, cancellationToken);

    /// <summary>The same for a call that may have to wait until the run has finished its start.</summary>
    public async Task<T> CallAsync<T>(
        Func<ModuleRun, bool> onlyReads, Func<ModuleRun, bool>? needsServing, Func<ModuleRun, Task<T>> call, Func<T> whenUnavailable,
        CancellationToken cancellationToken)
    {
        while (await EnterAsync(onlyReads, needsServing, cancellationToken) is { } run)
        {
            // A call that is declared as a read may still write. That write is refused if the run is replaced before it opens.
            bool MustRepeat() => run.Calls?.Changes.WasRefusedWithoutActing == true;
            try
            {
                var result = await call(run);
                if (!MustRepeat())
                {
                    return result;
                }
            }
            catch (ModuleCallException) when (MustRepeat())
            {
                // The refusal has failed the call.
            }
            finally
            {
                run.Leave();
            }

            onlyReads = static _ => false;
        }

        return whenUnavailable();
    }

    /// <summary>The predecessor's last command may be waiting for this very call, so a long drain takes the call too.</summary>
    /// <returns>The run, whose <see cref="ModuleRun.Leave"/> the caller must call, or null.</returns>
    public async ValueTask<ModuleRun?> EnterForModuleAsync(CancellationToken cancellationToken)
    {
        if (agent.Runs.Draining is { } predecessor)
        {
            Task exited = predecessor.Runner.Ended.WaitAsync(JoinDelay, time, cancellationToken);
            await exited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (predecessor.TryEnter(joinsDrain: true))
            {
                return predecessor;
            }
        }

        return await EnterAsync(static _ => false, needsServing: null, cancellationToken);
    }

    private async ValueTask<ModuleRun?> EnterAsync(
        Func<ModuleRun, bool> onlyReads, Func<ModuleRun, bool>? needsServing, CancellationToken cancellationToken)
    {
        var arrived = time.GetTimestamp();
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (agent.Current is { } run && (run.IsOpen || (onlyReads(run) && agent.Runs.Phases.CanReadEarly(run)))
                && (run.Phase == RunPhase.Serving || needsServing?.Invoke(run) != true) && run.TryEnter())
            {
                return run;
            }

            var expectsRun = agent.TakesCalls || (Volatile.Read(ref _watches) > 0 && agent.Snapshot.Role == ModuleRole.Active);
            if (!expectsRun || !await HoldAsync(changed, arrived, cancellationToken))
            {
                return null;
            }
        }
    }

    /// <summary>The limit outlasts the deadline of the predecessor's commands, its shutdown, and a second load.</summary>
    private async Task<bool> HoldAsync(Task changed, long arrived, CancellationToken cancellationToken)
    {
        if ((agent.Current?.Plugin ?? agent.Plugin) is not { } plugin)
        {
            return false;
        }

        var limits = agent.Current?.Limits ?? agent.LimitsOf(plugin, agent.Declarations);
        var remaining = RunShutdown.MaxDrainOf(limits) + limits.ShutdownTimeout + limits.StartTimeout - time.GetElapsedTime(arrived);
        if (Interlocked.Increment(ref _heldCalls) <= limits.QueueLength + limits.Concurrency && remaining > TimeSpan.Zero)
        {
            await changed.WaitAsync(remaining, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Interlocked.Decrement(ref _heldCalls);
        return changed.IsCompleted;
    }
}
