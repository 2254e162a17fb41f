using System.Text.Json;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// Carries out the replacement of a module's run: drain, <c>shutdown</c>, kill, fence, state hand-over, start. A run that fails enters
/// the sequence at the kill. The agent's loop calls it.
/// </summary>
internal sealed class RunSuccession(ModuleAgent agent, HostEnvironment env, AgentFactory shared)
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMilliseconds(500);

    // For a command without a deadline. The new code and the next reload wait for it.
    private static readonly TimeSpan MaxReloadDrain = TimeSpan.FromHours(1);

    private Task _retired = Task.CompletedTask;
    private ModuleRun? _draining;

    public StateHandOver HandOver { get; } = new(agent.Log, env.Time);

    /// <summary>The run that is finishing its commands for a reload. It is still the one that acts.</summary>
    public ModuleRun? Draining => Volatile.Read(ref _draining);

    public static TimeSpan MaxDrainOf(ModuleRun run) => run.Limits.HasDeadline ? run.Limits.CommandDeadline : MaxReloadDrain;

    public Task RetireAsync(ModuleRun run, ShutdownReason reason) => _retired = RetireAsync(run, reason, _retired);

    /// <summary>Lets a run work whose predecessors have exited.</summary>
    public async Task StartAsync(ModuleRun run)
    {
        await Task.WhenAny(Task.WhenAll(_retired, shared.Clients.WhenFenced(agent.Name)), run.Closed, run.Runner.Ended);

        // The place delays a retirement, which therefore finds the run either open or untouched.
        if (run.Runner.Ended.IsCompleted || !run.TryEnter())
        {
            return;
        }

        Task started;
        try
        {
            if (!await TryOpenAsync(run))
            {
                return;
            }

            started = run.Runner.Begin("start", static _ => { }).Reply;
        }
        finally
        {
            run.Leave();
        }

        try
        {
            await started;
            run.HasStarted = true;
            shared.Features.RunStarted?.Invoke();
        }
        catch (ModuleCallException error)
        {
            agent.Fault(run.Number, $"serve was not started: {error.Message}");
        }
        catch (RpcException)
        {
            // The run's end is reported by its watcher.
        }
    }

    private static string NameOf(ShutdownReason reason) => reason switch
    {
        ShutdownReason.Reload => "reload",
        ShutdownReason.Disable => "disable",
        ShutdownReason.Failover => "failover",
        _ => "exit",
    };

    private async Task<bool> TryOpenAsync(ModuleRun run)
    {
        if (run.IsOutdated)
        {
            var cause = run.IsImportOnly ? "its previous run has exited" : "its store or options have changed since it loaded";
            agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"loading the module again, because {cause}");
            run.IsSuperseded = true;
            agent.Post(new ModuleInput.RunOutdated(run.Number));
            return false;
        }

        await HandOver.ImportAsync(run);
        run.Open();
        return true;
    }

    private async Task RetireAsync(ModuleRun run, ShutdownReason reason, Task predecessorsRetired)
    {
        JsonElement? result = null;
        var killReason = "it was stopped without a call to shutdown";
        var isReload = reason == ShutdownReason.Reload;
        var exportsState = isReload && run.Declarations.ExportsState && agent.Current is { Declarations.ImportsState: true };
        try
        {
            Volatile.Write(ref _draining, isReload && run.IsOpen ? run : null);
            await DrainAsync(run, reason);
            Interlocked.CompareExchange(ref _draining, null, run);
            if (isReload && agent.Current is { } successor)
            {
                run.Notifications.MoveTo(successor.Notifications);
            }

            await predecessorsRetired.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (await PrepareShutdownAsync(run, reason))
            {
                (result, killReason) = await ShutDownAsync(run, reason, exportsState);
                if (exportsState)
                {
                    HandOver.Keep(result);
                }
            }
        }
        finally
        {
            await KillAsync(run, killReason, waitsForExit: result is not null);
        }
    }

    /// <returns>False if the run is killed without a call to <c>shutdown</c>.</returns>
    private async Task<bool> PrepareShutdownAsync(ModuleRun run, ShutdownReason reason)
    {
        if (run.Plugin.IsPartOfCeph)
        {
            return false; // That of 'volumes' cancels all clones.
        }

        if (run.IsOpen || reason == ShutdownReason.Reload)
        {
            return run.IsOpen;
        }

        // It has never acted, but its predecessor expected it to save the state or undo the changes. It must not save outdated state.
        var hasState = await HandOver.ImportAsync(run);
        return hasState || reason == ShutdownReason.Disable || !run.IsOutdated;
    }

    private async Task<(JsonElement? Result, string KillReason)> ShutDownAsync(ModuleRun run, ShutdownReason reason, bool exportsState)
    {
        var timeout = run.Plugin.Limits.ShutdownTimeout;
        var killReason = "it was shut down";
        try
        {
            var call = run.Runner.Begin("shutdown", writer =>
            {
                writer.WriteNumber("deadline_ms", (long)timeout.TotalMilliseconds);
                writer.WriteString("reason", NameOf(reason));
                writer.WriteBoolean("export_state", exportsState);
            });
            return (await call.Reply.WaitAsync(timeout, env.Time), killReason);
        }
        catch (Exception error) when (error is TimeoutException or OperationCanceledException)
        {
            killReason = $"it did not shut down within {timeout.TotalSeconds:0.#} s";
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"killing run {run.Number}: {killReason}");
        }
        catch (ModuleCallException error)
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"shutdown failed: {error.Traceback ?? error.Message}");
        }
        catch (RpcException)
        {
            // It has already exited.
        }

        return (null, killReason);
    }

    /// <summary>A reload renews the timeout up to the commands' deadline, unless the module is stopped or hangs meanwhile.</summary>
    private async Task DrainAsync(ModuleRun run, ShutdownReason reason)
    {
        // A command at a breakpoint must not delay Ctrl-C. After a failover, those of Ceph's modules hang on their blocklisted clients.
        var isPaused = run is { IsDebugged: true, IsAttached: false } && reason != ShutdownReason.Reload;
        var isCutOff = run.Plugin.IsPartOfCeph && reason == ShutdownReason.Failover;
        var timeout = isPaused || isCutOff ? ExitTimeout : env.Options.DrainTimeout;
        var started = env.Time.GetTimestamp();
        while (!await run.DrainAsync(timeout))
        {
            var waited = env.Time.GetElapsedTime(started);
            var hasSuccessor = agent.Current is not null;
            var keepsWaiting = reason == ShutdownReason.Reload && waited < MaxDrainOf(run) && !run.IsDebugged && hasSuccessor;
            if (!keepsWaiting || run.FindFault(env.Options) is not null)
            {
                run.Interruption = $"it was shut down ({NameOf(reason)}) after waiting {waited.TotalSeconds:0} s for its commands";
                return;
            }
        }
    }

    private async Task KillAsync(ModuleRun run, string reason, bool waitsForExit)
    {
        if (waitsForExit)
        {
            await Task.WhenAny(run.Runner.Ended, Task.Delay(ExitTimeout, env.Time, CancellationToken.None));
        }

        run.Runner.Kill(reason);
    }
}
