using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>Does the work of one <see cref="RunPhase"/> at a time, and reports the result. The machine decides what follows.</summary>
internal sealed class PhaseWork(ModuleAgent agent, AgentFactory shared)
{
    private readonly RunShutdown _shutdown = new(agent, shared.Env);
    private readonly StoreMigration _migration = new(shared.Env, agent.Log);

    public StateHandOver HandOver { get; } = new(agent.Log, shared.Env.Time);

    /// <summary>Whether a run that is not open yet already has everything that a read needs.</summary>
    /// <remarks>Without a predecessor to wait for, the run opens in a moment, and runners expect <c>start</c> first.</remarks>
    public bool CanReadEarly(ModuleRun run)
    {
        var waitsForOthers = agent.Runs.Loaded.Any(other => other.Number < run.Number)
            || !agent.Writes.WhenDone.IsCompleted || !shared.Clients.WhenFenced(agent.Name).IsCompleted;
        return waitsForOthers && run.Phase is RunPhase.Waiting or RunPhase.Fencing && !run.Declarations.ImportsState && HasCurrentData(run);
    }

    /// <summary>The agent's loop calls it, and runs it up to its first wait.</summary>
    public async Task RunAsync(ModuleRun run, ModuleEffect.EnterPhase order)
    {
        ModuleInput result = new ModuleInput.PhaseDone(run.Number, order.Phase);
        try
        {
            switch (order.Phase)
            {
                case RunPhase.Fencing:
                    result = await FenceAsync(run) ?? result;
                    break;
                case RunPhase.Migrating:
                    result = await MigrateAsync(run) ?? result;
                    break;
                case RunPhase.Importing:
                    await ImportAsync(run);
                    break;
                case RunPhase.Starting:
                    await StartAsync(run);
                    if (!await AwaitMountsAsync(run))
                    {
                        return;
                    }

                    break;
                case RunPhase.Draining or RunPhase.Dismissed:
                    await _shutdown.DrainAsync(run, order.Reason);
                    break;
                case RunPhase.ShuttingDown:
                    await ShutDownAsync(run, order);
                    break;
                case RunPhase.Serving:
                    shared.Features.RunStarted?.Invoke(run.Plugin.Name);
                    return;
                case RunPhase.Killed:
                    run.Runner.Kill(run.Interruption ?? "it was stopped");
                    return;
                default:
                    return; // The phase only waits for other runs.
            }
        }
        catch (RpcException)
        {
            return; // The run's exit is reported instead.
        }
        catch (Exception error) when (error is ModuleCallException or Commands.CommandException)
        {
            agent.Log.Write(LogLevel.Error, ModuleLog.HostSource, (error as ModuleCallException)?.Traceback ?? error.Message);
            var what = order.Phase == RunPhase.Starting ? "serve was not started" : StoreMigration.Failed;
            agent.Fault(run.Number, $"{what}: {error.Message}");
        }
        catch (Exception error)
        {
            run.Runner.Kill($"internal error in the phase {order.Phase}: {error.Message}"); // The machine must not wait forever.
            throw;
        }

        if (!run.Runner.Ended.IsCompleted)
        {
            agent.Post(result);
        }
    }

    /// <summary>The monitors may not respond for hours, and neither a stop of the host nor a restart may wait for that.</summary>
    private static async Task UntilExitAsync(ModuleRun run, Task work)
    {
        if (await Task.WhenAny(work, run.Runner.Ended) != work)
        {
            throw new RpcException(await run.Runner.Ended);
        }

        await work;
    }

    private static Task<JsonElement> StartAsync(ModuleRun run)
    {
        run.Notifications.SetPaused(false);
        return run.Runner.Begin("start", static _ => { }).Reply;
    }

    /// <summary>Otherwise a module whose application hangs would count as serving, and pass the watch of its upgrade.</summary>
    /// <returns>False if they have not started. The runner reports a failure itself, as it does for <c>serve</c>.</returns>
    private async Task<bool> AwaitMountsAsync(ModuleRun run)
    {
        if (!run.Declarations.HasMounts || run.Calls!.IsStandbyRun)
        {
            return true;
        }

        var limit = run.IsDebugged ? Timeout.InfiniteTimeSpan : run.Limits.StartTimeout;
        using var deadline = new CancellationTokenSource(limit, shared.Env.Time);
        try
        {
            await run.Runner.Begin("await_mounts", static _ => { }).Reply.WaitAsync(deadline.Token);
            return true;
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            // The loop sets the phase only after this work has reached its first wait, and the time can be over by then.
            if (run.Phase <= RunPhase.Starting)
            {
                await run.LogStacksBeforeKillAsync("its mounted application did not start");
                agent.Fault(
                    run.Number,
                    $"its mounted application did not start within {limit.TotalSeconds:0.#} s; "
                        + "return the application instead of running its server, or raise limits.start_timeout_s");
            }

            return false;
        }
    }

    private bool HasCurrentData(ModuleRun run) =>
        FindWhyOutdated(run) is null && StoreVersionRecord.FindMigration(shared.Env.Backend.Store, run.Plugin) is null;

    private string? FindWhyOutdated(ModuleRun run) => run.Calls!.LoadedState switch
    {
        { IsImportOnly: true } => "its previous run has exited",
        { } loaded when loaded.HasChanged() => "its store or options have changed since it loaded",
        _ => shared.Launcher.FindVeto(run.Plugin),
    };

    private async Task<ModuleInput?> FenceAsync(ModuleRun run)
    {
        await Task.WhenAny(Task.WhenAll(agent.Writes.WhenDone, shared.Clients.WhenFenced(agent.Name)), run.Runner.Ended);
        if (run.Calls!.IsStandbyRun)
        {
            return FindWhyOutdated(run) is { } reason ? LoadAgain(run, reason) : null;
        }

        // The run has loaded with these options already. New data needs another load, which replaces it.
        var options = shared.Changes.FinishAsync(agent.Name, change => change.Data is null && change.IsFor(run.Plugin) && IsFencing());
        await UntilExitAsync(run, options);
        return (await options ?? FindWhyOutdated(run)) is { } cause ? LoadAgain(run, cause) : null;

        bool IsFencing() => run.Phase == RunPhase.Fencing && !run.Runner.Ended.IsCompleted;
    }

    private async Task<ModuleInput?> MigrateAsync(ModuleRun run)
    {
        var calls = run.Calls!;
        if (calls.IsStandbyRun)
        {
            return null;
        }

        // If the run is stopped before it opens, this shows whether the migration has outdated what its constructor has read.
        calls.LoadedState ??= new LoadedState(agent.Name, shared.Env.Backend, () => agent.OptionsFor(run.Plugin));
        calls.Changes.GiveTurn();
        var migration = _migration.RunIfDueAsync(run);
        await UntilExitAsync(run, migration);

        // Another load would end a debugging session.
        return await migration && !run.IsDebugged ? LoadAgain(run, "its constructor has seen the data before the migration") : null;
    }

    private ModuleInput.RunOutdated LoadAgain(ModuleRun run, string cause)
    {
        agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"loading the module again, because {cause}");
        return new ModuleInput.RunOutdated(run.Number);
    }

    private async Task ImportAsync(ModuleRun run)
    {
        run.Calls!.LoadedState = null;

        // Counting as a call in progress makes a drain wait, so that 'shutdown' never finds half of the state.
        run.TryEnter();
        try
        {
            await HandOver.ImportAsync(run);
        }
        finally
        {
            run.Leave();
        }
    }

    private async Task ShutDownAsync(ModuleRun run, ModuleEffect.EnterPhase order)
    {
        // ceph-mgr never calls 'shutdown' of an active module, and that of 'volumes' cancels all clones.
        if (run.Plugin.HasCephLifeCycle || (order.Previous == RunPhase.Drained && !await PrepareDismissedAsync(run, order.Reason)))
        {
            return;
        }

        // A successor that loads only after this run's exit has not declared yet whether it takes the state.
        var isStateWanted = agent.Current?.Declarations.ImportsState ?? agent.TakesCalls;
        var exportsState = order.Reason == ShutdownReason.Reload && run.Declarations.ExportsState && isStateWanted;
        await _shutdown.CallAsync(run, order.Reason, exportsState ? HandOver : null);
    }

    /// <returns>False if the run must not get its <c>shutdown</c>, which could only save outdated state over newer data.</returns>
    private async Task<bool> PrepareDismissedAsync(ModuleRun run, ShutdownReason reason)
    {
        var changes = run.Calls!.Changes;
        var isOutdated = !HasCurrentData(run) || !agent.Writes.WhenDone.IsCompleted;

        // On a standby, the active manager can still change the data. A failover during 'shutdown' must not let this run overwrite that.
        if (isOutdated || agent.IsStandby)
        {
            changes.Seal(Errno.Stale, "the module's stored data has changed since this run loaded, so the run may not write to it");
        }

        changes.GiveTurn();

        // After 'disable' no other run follows, so even an outdated one must undo the module's changes to the cluster.
        if (isOutdated && reason != ShutdownReason.Disable)
        {
            return false;
        }

        await HandOver.ImportAsync(run);
        return true;
    }
}
