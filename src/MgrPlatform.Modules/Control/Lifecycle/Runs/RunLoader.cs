using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Sandbox;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>The work of <see cref="RunPhase.Loading"/> for one run: it checks the plugin, starts the process, and constructs it.</summary>
internal sealed class RunLoader(ModuleAgent agent, AgentFactory shared, ModuleEffect.StartRun order)
{
    private Confinement? _confinement;

    /// <summary>This and the next two are set as the load proceeds.</summary>
    public ModuleCalls? Calls { get; private set; }

    /// <summary>The caller disposes it.</summary>
    public IRunner? Runner { get; private set; }

    public ModuleRun? Run { get; private set; }

    /// <summary>The load has failed because this machine lacks the interpreter.</summary>
    public bool LacksRuntime { get; private set; }

    private bool UsesDebugger => !order.IsAttached && shared.Env.Options.Debug?.Covers(agent.Name) == true;

    private bool IsDebugged => order.IsAttached || UsesDebugger;

    /// <summary>A run under a debugger is treated as if it were alone, because another load would end the session.</summary>
    private bool HasPredecessor => order.HasPredecessor && !IsDebugged;

    /// <returns>The input for the machine.</returns>
    public async Task<ModuleInput> LoadAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!order.HasPredecessor)
            {
                await WaitForExitedRunsAsync(cancellationToken);
                if (await MakePendingChangeAsync().WaitAsync(cancellationToken) is { } problem)
                {
                    return Blocked(new Obstacle(problem), problem);
                }
            }

            if (await shared.Purged.DeleteAsync(agent.Name).WaitAsync(cancellationToken) is { } leftover)
            {
                return Blocked(new Obstacle(leftover), leftover);
            }

            // A manual start can take a long time, so it needs no slot.
            Task<ModuleInput> Load() => CheckAndStartAsync(cancellationToken);
            return await (order.IsAttached ? Load() : shared.Launcher.Slots.RunAsync(Load, () => Runner, cancellationToken));
        }
        catch (RunnerStartException error) when (error.IsAttachExpired)
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, error.Message);
            return new ModuleInput.AttachExpired(order.Run);
        }
        catch (RunnerStartException error)
        {
            var reason = _confinement?.NameDeniedLink(error.Message) ?? error.Message;
            return new ModuleInput.RunNotStarted(order.Run, reason, error.IsPermanent) { IsTimeout = error.IsTimeout };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ObstacleFinder.OfDiskError(error) is { } obstacle
                ? Blocked(obstacle, $"{obstacle.Text}: {error.Message}")
                : new ModuleInput.RunNotStarted(order.Run, ModuleText.OneLine(error.Message), IsPermanent: false);
        }
    }

    /// <summary>A run without a predecessor is never loaded again, so what its constructor reads must be final.</summary>
    private async Task WaitForExitedRunsAsync(CancellationToken cancellationToken)
    {
        await agent.Writes.WhenDone.WaitAsync(cancellationToken);
        if (agent.Plugin is { HasCephLifeCycle: true })
        {
            await shared.Clients.WhenFenced(agent.Name).WaitAsync(cancellationToken); // Its constructor uses librados.
        }
    }

    private Task<string?> MakePendingChangeAsync() => order.Role == ModuleRole.Active
        ? shared.Changes.FinishAsync(agent.Name, change => agent.Plugin is { } plugin && change.IsFor(plugin))
        : Task.FromResult<string?>(null);

    private async Task<ModuleInput> CheckAndStartAsync(CancellationToken cancellationToken)
    {
        agent.RefreshPlugin();
        if (agent.Plugin is not { } plugin)
        {
            return new ModuleInput.RunUnable(order.Run, $"there is no plugin '{agent.Name}' in the plugin paths");
        }

        agent.Runs.Failures.NoteStart(order.Run, plugin.Folder);
        if (FindRefusal(plugin) is { } refusal)
        {
            return refusal;
        }

        var start = Plan(plugin);
        var runtime = shared.Launcher.RuntimeFor(start);
        if (runtime.FindObstacle(start) is { } missing)
        {
            LacksRuntime = true;
            return new ModuleInput.RunUnable(order.Run, ModuleText.OneLine(missing));
        }

        shared.Launcher.RequireJsonForm(plugin);
        Runner = await runtime.StartAsync(start, cancellationToken);
        return await ConstructAsync(Runner, start, cancellationToken);
    }

    private ModuleInput? FindRefusal(Plugin plugin)
    {
        if (plugin.Problem is { } problem)
        {
            return new ModuleInput.RunNotStarted(order.Run, problem, IsPermanent: true);
        }

        // If its declarations are known already, no code needs to run with less confinement than the operator has meant.
        if (agent.DeclaredBy?.Stamp == plugin.Stamp && FindInvalidRestriction(plugin, agent.Declarations) is { } invalid)
        {
            return invalid;
        }

        // The constructor must not see data that is about to be replaced, and the predecessor works on that data.
        if (order.Role == ModuleRole.Active
            && PendingChange.Find(shared.Env.Backend.Store, agent.Name) is { Data: not null } change && change.IsFor(plugin))
        {
            return FindWhyPredecessorStays() ?? (ModuleInput)new ModuleInput.RunMustLoadAlone(order.Run);
        }

        // The manifest can change between the machine's decision and this load.
        var hasOtherRole = order.Role != ModuleRole.Active && order.Role != ModuleAgent.StandbyRoleOf(plugin);
        var veto = hasOtherRole ? ModuleInput.Unload.OtherStandbyMode.Reason : shared.Launcher.FindVeto(plugin);
        return veto is null ? FindWhyPredecessorStays() : Blocked(new Obstacle(veto), veto);
    }

    /// <summary>Only the declarations show whether an option such as <c>sandbox</c> is the host's or the module's own.</summary>
    private ModuleInput.RunNotStarted? FindInvalidRestriction(Plugin plugin, ModuleDeclarations declarations) =>
        agent.DescribeInvalidRestrictions(plugin, declarations).FirstOrDefault() is { } problem
            ? new(order.Run, problem, IsPermanent: true)
            : null;

    /// <summary>A working run must not be stopped for one that cannot start until a monitor outage is over.</summary>
    private ModuleInput.RunNotStarted? FindWhyPredecessorStays() =>
        HasPredecessor && agent.Current is { IsOpen: true } && agent.HasStalledWrite
            ? Blocked(ObstacleFinder.NoMonitors, "the running code has an unconfirmed write to its store or options")
            : null;

    private ModuleInput.RunNotStarted Blocked(Obstacle obstacle, string reason) =>
        new(order.Run, ModuleText.OneLine(reason), IsPermanent: false) { Obstacle = obstacle };

    private RunnerStart Plan(Plugin plugin)
    {
        Calls = new ModuleCalls(shared.Features, agent, plugin, order.Run)
        {
            IsStandbyRun = order.Role == ModuleRole.ServesStandby,
            Changes = new RunChanges(agent, order.Run, HasPredecessor)
            {
                EarlierFence = shared.Clients.WhenFenced(agent.Name),
                CanReachMonitors = () => agent.CanReachStore,
            },
        };
        _confinement = IsDebugged ? null : shared.Sandboxes.Plan(plugin, agent.OptionsFor(plugin), agent.Log, agent.Account);
        return new RunnerStart(plugin, order.Run, Calls, agent.Log, order.IsAttached)
        {
            ReportAttachLine = line => agent.Post(new ModuleInput.AttachReady(order.Run, line)),
            ReportBuild = isBuilding =>
                agent.Post(isBuilding ? new ModuleInput.BuildStarted(order.Run) : new ModuleInput.BuildEnded(order.Run)),
            OtherRuns = [.. agent.Runs.Loaded.Select(static run => run.Number)],
            UsesDebugger = UsesDebugger,
            Confinement = _confinement,
            CurrentLimits = () => agent.LimitsOf(plugin, agent.Declarations),
        };
    }

    private async Task<ModuleInput> ConstructAsync(IRunner runner, RunnerStart start, CancellationToken cancellationToken)
    {
        // The constructors of Ceph's modules act through librados, which the host cannot hold back.
        var isImportOnly = HasPredecessor && start.Plugin.HasCephLifeCycle;
        var purpose = Calls!.IsStandbyRun ? RunPurpose.Standby : isImportOnly ? RunPurpose.Describe : RunPurpose.Active;
        if (HasPredecessor)
        {
            Calls.LoadedState = new LoadedState(agent.Name, shared.Env.Backend, () => agent.OptionsFor(start.Plugin))
            {
                IsImportOnly = isImportOnly,
            };
        }

        var options = agent.OptionsFor(start.Plugin);
        var declarations = await agent.Runs.Initializer.InitializeAsync(runner, start, purpose, cancellationToken);
        if (!declarations.CanRun && !declarations.RunsAnyway && !isImportOnly)
        {
            return new ModuleInput.RunUnable(order.Run, declarations.Reason);
        }

        if (FindInvalidRestriction(start.Plugin, declarations) is { } invalid)
        {
            return invalid;
        }

        // Until this load is reported, the predecessor handles every call.
        var streams = HasPredecessor ? agent.Current?.Calls?.Streams : null;
        await (streams?.GiveTimeAsync(shared.Env.Options.StreamReloadTime, shared.Env.Time, cancellationToken) ?? Task.CompletedTask);

        // The outage or the write may have begun during the load.
        if (FindWhyPredecessorStays() is { } refusal)
        {
            return refusal;
        }

        foreach (var warning in declarations.Warnings.Concat(declarations.Notes))
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, warning);
        }

        agent.Log.UnknownMembers.Note(declarations.IgnoredProperties);
        ClockMessage.Send(runner, shared.Env.Options);
        shared.Features.RunLoaded?.Invoke(Calls, declarations);
        Run = CreateRun(runner, start.Plugin, declarations, options);
        return new ModuleInput.RunReady(order.Run);
    }

    private ModuleRun CreateRun(IRunner runner, Plugin plugin, ModuleDeclarations declarations, IReadOnlyDictionary<string, string> options)
    {
        var run = new ModuleRun(
            order.Run, plugin, runner, declarations, agent.Account, agent.Log, shared.Env.Time, () => agent.LimitsOf(plugin, declarations))
        {
            IsAttached = order.IsAttached,
            IsDebugged = IsDebugged,
            Crashed = (caller, traceback) => shared.Features.Crashed?.Invoke(agent.Name, caller, agent.Secrets.Apply(traceback)),
            Calls = Calls,
            OptionsAtLoad = options,
        };
        run.Notifications.SetPaused(true);
        return run;
    }
}
