using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Hosting;

/// <summary>The host's only loop. It checks the disk, the desired state, and the modules' resource usage and health.</summary>
internal sealed class HostLoop(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleRegistry registry, ModuleCommandTable commands,
    HostSignals signals)
{
    /// <summary>A module's change of state wakes the loop. The other causes of health checks can wait for a few turns.</summary>
    private const int PollsPerCheck = 4;

    private long _checkedTurns;

    public HostReports Reports { get; } = new(env, features, modules, registry);

    public DeclarationCache Declarations { get; } = new(env, features, modules, commands, signals);

    public DisabledModules Disabled { get; } = new(env, modules, commands, signals);

    /// <summary>How many turns have published the health checks.</summary>
    public long CheckedTurns => Interlocked.Read(ref _checkedTurns);

    // In this order: a module that goes from disabled to starting between the two checks must fail one of them.
    public bool AreModulesSettled() =>
        !registry.IsFetching && modules.All.All(agent => !registry.IsAboutToStart(agent) && agent.IsSettled);

    public void FinishTakeover()
    {
        // With an empty state directory, only the previous manager's list has the commands of the disabled modules.
        if (commands.IsTakingOver && (Disabled.AreCephCommandsKnown || !commands.HasInheritedCephCommands))
        {
            commands.IsTakingOver = false;
            signals.RequestReport(); // The list of commands has changed.
            signals.SignalChange();
        }
    }

    public async Task RunAsync(Action<string> onStall)
    {
        var options = env.Options;
        using var guard = new LoopGuard(env.Backend, options.StallClock, env.Logger, onStall);
        using var scans = new ScanPace(env, registry, signals);
        for (long turn = 0; !signals.Stopping.IsCancellationRequested; turn++)
        {
            var isWoken = await signals.WaitForTurnAsync(options.AccountInterval, options.IdleInterval);
            guard.BeginTurn();
            if (scans.IsDue())
            {
                guard.Run("scan", scans.Scan);
            }

            guard.Run("modules", registry.Apply);
            await registry.ForgetGoneAsync();
            features.Steps.ForEach(step => guard.Run(step.Name, step.Run));
            if (commands.IsTakingOver && AreModulesSettled())
            {
                FinishTakeover();
            }

            signals.SignalChange(); // A package that fails to come changes no module.
            guard.Run("declarations", Declarations.Synchronize);
            Disabled.Step();
            if (isWoken || signals.WasIdle || turn % PollsPerCheck == 0)
            {
                Reports.PublishChecks(guard);
                Interlocked.Increment(ref _checkedTurns);
            }

            if (signals.TakeReportRequest())
            {
                Reports.ReportModules();
            }

            guard.EndTurn();
        }
    }
}
