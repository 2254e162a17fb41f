using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>Owns the runs of a module and their tasks. It reports the exit of every run that the machine has started.</summary>
internal sealed partial class RunSupervisor(ModuleAgent agent, HostEnvironment env, AgentFactory shared) : IAsyncDisposable
{
    // Only the agent's loop changes it.
    private readonly ConcurrentDictionary<int, Entry> _entries = new();
    private readonly RunningTasks _work = new(error => TaskFailed(env.Logger, error, agent.Name));
    private readonly CancellationTokenSource _disposed = new();
    private volatile ModuleRun? _draining;
    private volatile int _lastRun;

    public RunInitializer Initializer { get; } = new(agent, env, shared);

    public PhaseWork Phases { get; } = new(agent, shared);

    public FailureTracker Failures { get; } = new();

    /// <summary>No run is loading, running or exiting.</summary>
    public bool IsEmpty => _entries.IsEmpty;

    /// <summary>The runs that have loaded and not exited.</summary>
    public IEnumerable<ModuleRun> Loaded => _entries.Values.Select(static entry => entry.Loader.Run).OfType<ModuleRun>();

    /// <summary>The directories of all running code, including runs that are loading or being retired.</summary>
    public IEnumerable<string> Folders => _entries.Values.Select(static entry => entry.Loader.Calls?.Plugin.Folder).OfType<string>();

    /// <summary>The run that is finishing its commands for a reload. It is still the one that acts.</summary>
    public ModuleRun? Draining => _draining;

    public bool TryFind(int number, [NotNullWhen(true)] out ModuleRun? run)
    {
        run = _entries.GetValueOrDefault(number)?.Loader.Run;
        return run is not null;
    }

    public ModuleCalls? FindCalls(int number) => _entries.GetValueOrDefault(number)?.Loader.Calls;

    public void Start(ModuleEffect.StartRun order)
    {
        if (!agent.TakesCalls)
        {
            Phases.HandOver.Discard(); // This is a restart and no reload, so an exported state is out of date.
        }

        var loader = new RunLoader(agent, shared, order);
        var entry = new Entry(loader, CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token));
        _entries[order.Run] = entry;
        _lastRun = order.Run;
        _work.Add(SuperviseAsync(order.Run, entry));
    }

    public void Enter(ModuleEffect.EnterPhase order)
    {
        var entry = _entries[order.Run];
        var run = entry.Loader.Run!;
        if (order.Phase == RunPhase.Starting)
        {
            // Calls enter as soon as they see this phase, and must not overtake 'start'.
            _work.Add(entry.Work = Phases.RunAsync(run, order));
            run.Calls!.Changes.SetPhase(order.Phase);
            return;
        }

        run.Calls!.Changes.SetPhase(order.Phase);
        if (order is { Phase: RunPhase.Draining, Reason: PluginSdk.ShutdownReason.Reload })
        {
            _draining = run;
        }
        else if (order.Phase == RunPhase.Dismissed || order.Previous == RunPhase.Draining)
        {
            PassNotificationsOn(run);
        }

        entry.Work = Phases.RunAsync(run, order);
        _work.Add(entry.Work);
    }

    public void Kill(ModuleEffect.Kill kill)
    {
        var entry = _entries[kill.Run];
        if (entry.Loader.Run is not null)
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"killing run {kill.Run}: {kill.Reason}");
        }

        // A runner whose load has failed gets a moment to print its output. A constructor in progress must stop at once.
        if (!entry.HasLoadFailed)
        {
            entry.Loader.Runner?.Kill(kill.Reason);
        }

        entry.Cancel.Cancel();
        entry.Loader.Calls?.Changes.SetPhase(RunPhase.Killed);
    }

    /// <summary>The machine knows that the run has exited.</summary>
    public void Forget(int number)
    {
        if (_entries.TryRemove(number, out var entry))
        {
            entry.Loader.Calls?.Changes.SetPhase(RunPhase.Killed);
            entry.Cancel.Dispose();
        }

        if (_draining?.Number == number)
        {
            PassNotificationsOn(_draining);
        }
    }

    public void PostLater(ModuleInput input, TimeSpan delay) => _work.Add(PostLaterAsync(input, delay));

    /// <returns>The message for the module's status.</returns>
    public string ReportInternalError(Exception error)
    {
        TaskFailed(env.Logger, error, agent.Name);
        return ModuleText.OneLine($"internal error while starting the module: {error.GetType().Name}: {error.Message}");
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        await _work.WhenAllAsync();
        _disposed.Dispose();
    }

    private void PassNotificationsOn(ModuleRun run)
    {
        _draining = _draining == run ? null : _draining;
        if (agent.Current is { } successor)
        {
            run.Notifications.MoveTo(successor.Notifications);
        }
    }

    private async Task SuperviseAsync(int number, Entry entry)
    {
        var loader = entry.Loader;
        var reason = "";
        try
        {
            var result = await LoadAsync(number, entry);
            entry.HasLoadFailed = loader.Run is null;
            agent.Post(result);
            if (loader.Run is { } run)
            {
                using var killer = entry.Cancel.Token.Register(() => run.Runner.Kill("it is no longer needed"));
                reason = ModuleText.OneLine(agent.Secrets.Apply(await run.Runner.Ended));
                agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"run {number} exited{ModuleAgent.Because(reason)}");
            }

            if (loader.Runner is { } runner)
            {
                Initializer.Forget(runner);
                await runner.DisposeAsync();
            }
        }
        finally
        {
            // Even if the cleanup failed: the machine starts no successor until it has this input. By then the state of 'shutdown' must
            // be kept, and the blocklisting of the run's clients must have begun.
            await entry.Work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            shared.Features.RunEnded?.Invoke(agent.Name, number);
            agent.Post(new ModuleInput.RunEnded(number, reason.Length > 0 ? reason : "it exited", loader.Runner?.IsBlameless == true));
        }

        if (loader.LacksRuntime)
        {
            _work.Add(WaitForRuntimeAsync(number));
        }
    }

    private async Task<ModuleInput> LoadAsync(int number, Entry entry)
    {
        try
        {
            return await entry.Loader.LoadAsync(entry.Cancel.Token);
        }
        catch (OperationCanceledException) when (entry.Cancel.IsCancellationRequested)
        {
            return new ModuleInput.RunNotStarted(number, "it is no longer needed", IsPermanent: false);
        }
        catch (Exception error)
        {
            return new ModuleInput.RunNotStarted(number, ReportInternalError(error), IsPermanent: false);
        }
    }

    /// <summary>The module is not retried like a blocked one, because many hosts never get the interpreter.</summary>
    private async Task WaitForRuntimeAsync(int number)
    {
        while (await DelayAsync(env.Options.Restarts.OutageDelay) && _lastRun == number && agent.Snapshot.Role != ModuleRole.None)
        {
            if (agent.Plugin is { } plugin && agent.Describer.FindObstacle(plugin) is null)
            {
                agent.Post(new ModuleInput.Reload());
                return;
            }
        }
    }

    private async Task PostLaterAsync(ModuleInput input, TimeSpan delay)
    {
        if (await DelayAsync(delay))
        {
            agent.Post(input);
        }
    }

    /// <returns>False if the agent is stopping.</returns>
    private async Task<bool> DelayAsync(TimeSpan delay)
    {
        await Task.Delay(delay, env.Time, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !_disposed.IsCancellationRequested;
    }

    [LoggerMessage(EventId = 4004, Level = LogLevel.Error, Message = "Module {Module}: internal error while starting or stopping a run")]
    private static partial void TaskFailed(ILogger logger, Exception error, string module);

    private sealed record Entry(RunLoader Loader, CancellationTokenSource Cancel)
    {
        public bool HasLoadFailed { get; set; }

        /// <summary>The work of the run's current phase.</summary>
        public Task Work { get; set; } = Task.CompletedTask;
    }
}
