using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>The bounded waits of a run that is stopped in order: for its calls, and for its <c>shutdown</c>.</summary>
internal sealed class RunShutdown(ModuleAgent agent, HostEnvironment env)
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMilliseconds(500);

    // For a command without a deadline. The new code and the next reload wait for it.
    private static readonly TimeSpan MaxReloadDrain = TimeSpan.FromHours(1);

    public static TimeSpan MaxDrainOf(PluginLimits limits) => limits.HasDeadline ? limits.CommandDeadline : MaxReloadDrain;

    /// <summary>A reload renews the timeout up to the commands' deadline, unless the module is stopped or hangs meanwhile.</summary>
    public async Task DrainAsync(ModuleRun run, ShutdownReason reason)
    {
        // A command at a breakpoint must not delay Ctrl-C. After a failover, those of Ceph's modules hang on their blocklisted clients.
        var isPaused = run is { IsDebugged: true, IsAttached: false } && reason != ShutdownReason.Reload;
        var isCutOff = run.Plugin.HasCephLifeCycle && reason == ShutdownReason.Failover;
        var isOnlyHung = run is { IsHungCallAbandoned: true, InFlight: 1 };
        var timeout = isPaused || isCutOff || isOnlyHung ? ExitTimeout : env.Options.DrainTimeout;
        var started = env.Time.GetTimestamp();
        while (!await run.DrainAsync(timeout))
        {
            var waited = env.Time.GetElapsedTime(started);
            var keepsWaiting = reason == ShutdownReason.Reload && waited < MaxDrainOf(run.Limits) && !run.IsDebugged && agent.TakesCalls;
            if (!keepsWaiting || run.IsHungCallAbandoned || run.FindFault(env.Options) is not null)
            {
                run.Interruption = $"it was shut down ({NameOf(reason)}) after waiting {waited.TotalSeconds:0} s for its commands";
                return;
            }
        }
    }

    /// <param name="handOver">Gets the run's state; null if it should export none.</param>
    public async Task CallAsync(ModuleRun run, ShutdownReason reason, StateHandOver? handOver)
    {
        var (hasCommands, writes) = (run.InFlight > 0, run.Calls?.Changes.BegunWrites);
        var result = await SendAsync(run, reason, exportsState: handOver is not null);

        // A command that has outlasted the drain can write after the export, and the successor would undo that with the older state.
        if (handOver is not null && result is not null && hasCommands
            && run.Calls?.Changes.Seal(Errno.TryAgain, RunChanges.BeingReplaced) != writes)
        {
            const string Line = "the new code starts without state, because the old code has stored data while a command was still running";
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, Line);
            handOver.Discard();
        }
        else
        {
            handOver?.Keep(result);
        }

        if (result is not null)
        {
            await run.Runner.Ended.CompletesWithinAsync(ExitTimeout, env.Time, CancellationToken.None);
        }
    }

    private static string NameOf(ShutdownReason reason) => reason switch
    {
        ShutdownReason.Reload => "reload",
        ShutdownReason.Disable => "disable",
        ShutdownReason.Failover => "failover",
        _ => "exit",
    };

    private async Task<JsonElement?> SendAsync(ModuleRun run, ShutdownReason reason, bool exportsState)
    {
        var timeout = run.Plugin.Limits.ShutdownTimeout;
        try
        {
            var call = run.Runner.Begin("shutdown", writer =>
            {
                writer.WriteNumber("deadline_ms", (long)timeout.TotalMilliseconds);
                writer.WriteString("reason", NameOf(reason));
                writer.WriteBoolean("export_state", exportsState);
            });
            return await call.Reply.WaitAsync(timeout, env.Time);
        }
        catch (Exception error) when (error is TimeoutException or OperationCanceledException)
        {
            var problem = $"it did not shut down within {timeout.TotalSeconds:0.#} s";
            run.Interruption ??= problem;
            await run.LogStacksBeforeKillAsync("its shutdown timed out");
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"killing run {run.Number}: {problem}");
        }
        catch (ModuleCallException error)
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"shutdown failed: {error.Traceback ?? error.Message}");
        }
        catch (RpcException)
        {
            // It has already exited.
        }

        return null;
    }
}
