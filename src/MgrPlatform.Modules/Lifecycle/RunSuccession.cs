using System.Text.Json;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Stops the runs of one module in an orderly way: drain, <c>shutdown</c>, state hand-over, kill.</summary>
internal sealed class RunRetirement(ModuleAgent agent, ModuleLog log, HostEnvironment env)
{
    private const int NoRun = -1;

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMilliseconds(500);

    // For a command without a deadline. The new code's serve and the next reload wait for it.
    private static readonly TimeSpan MaxReloadDrain = TimeSpan.FromHours(1);

    // ceph-mgr restarts on a failover without calling shutdown, so its modules may block there, as rbd_support does.
    private static readonly TimeSpan CephFailoverTimeout = TimeSpan.FromMilliseconds(500);

    // The run that is shutting down for a successor that has already loaded and gets no state.
    private int _replacedWithoutState = NoRun;

    /// <param name="run">Null when it has already exited.</param>
    public async Task RetireAsync(ModuleRun? run, ShutdownReason reason, StateHandOver? handOver)
    {
        JsonElement? result = null;
        var killReason = "it was shut down";
        try
        {
            if (run is not null)
            {
                (result, killReason) = await ShutDownAsync(run, reason, exportsState: handOver is not null);
            }
        }
        finally
        {
            await Task.WhenAll(
                handOver?.CompleteAsync(result, log, env.Time) ?? Task.CompletedTask,
                run is null ? Task.CompletedTask : KillAsync(run, killReason, waitsForExit: result is not null));
        }
    }

    /// <summary>Warns, once per reload, about the pattern that loses state: read it while loading, write it in <c>shutdown</c>.</summary>
    public void NoteStoreWrite(int run, string key)
    {
        if (Interlocked.CompareExchange(ref _replacedWithoutState, NoRun, run) == run)
        {
            log.Write(
                LogLevel.Warning,
                ModuleLog.HostSource,
                $"the old code wrote the key '{key}' during its shutdown, after the new code had loaded. If the new code read that key "
                    + "while loading, it has an outdated value. To pass state across a reload, implement export_state and import_state");
        }
    }

    private static string NameOf(ShutdownReason reason) => reason switch
    {
        ShutdownReason.Reload => "reload",
        ShutdownReason.Disable => "disable",
        ShutdownReason.Failover => "failover",
        _ => "exit",
    };

    private async Task<(JsonElement? Result, string KillReason)> ShutDownAsync(ModuleRun run, ShutdownReason reason, bool exportsState)
    {
        await run.StateImported;
        var isCephFailover = reason == ShutdownReason.Failover && run.Plugin is { IsCephPlugin: true, Manifest: null };
        var hasWork = run.Declarations.All<IDeclaredItem>().Any(static item => item.IsBackgroundWork);
        var drainTimeout = isCephFailover && !hasWork ? CephFailoverTimeout : env.Options.DrainTimeout;

        // A command that is paused at a breakpoint must not delay Ctrl-C.
        var skipsDrain = run is { IsDebugged: true, IsAttached: false } && reason != ShutdownReason.Reload;
        await DrainAsync(run, reason, skipsDrain ? ExitTimeout : drainTimeout);
        if (reason == ShutdownReason.Reload && !exportsState)
        {
            Volatile.Write(ref _replacedWithoutState, run.Number);
        }

        var timeout = isCephFailover ? CephFailoverTimeout : run.Plugin.Limits.ShutdownTimeout;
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
            var level = isCephFailover ? LogLevel.Information : LogLevel.Warning;
            log.Write(level, ModuleLog.HostSource, $"killing run {run.Number}: {killReason}");
        }
        catch (ModuleCallException error)
        {
            log.Write(LogLevel.Warning, ModuleLog.HostSource, $"shutdown failed: {error.Traceback ?? error.Message}");
        }
        catch (RpcException)
        {
            // It has already exited.
        }

        return (null, killReason);
    }

    /// <summary>A reload renews the timeout up to the commands' deadline, unless the module is stopped or hangs meanwhile.</summary>
    private async Task DrainAsync(ModuleRun run, ShutdownReason reason, TimeSpan timeout)
    {
        var started = env.Time.GetTimestamp();
        while (!await run.DrainAsync(timeout))
        {
            var waited = env.Time.GetElapsedTime(started);
            var deadline = run.Limits.HasDeadline ? run.Limits.CommandDeadline : MaxReloadDrain;
            var hasSuccessor = agent.Current is not null;
            var keepsWaiting = reason == ShutdownReason.Reload && waited < deadline && !run.IsDebugged && hasSuccessor;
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
