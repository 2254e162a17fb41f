using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Sharing;

namespace MgrPlatform.Modules.Features.Supervision;

/// <summary>
/// Names in the cluster's health every module that fails, was restarted, could not be reloaded, or is over a limit, with the reason.
/// A module with a manifest that cannot run on this machine is no fault of the cluster: <c>module ls</c> shows it.
/// </summary>
internal sealed class ModuleChecks(HostEnvironment env, ModuleDirectory modules, ModuleRuntimes runtimes, SharedGroup shared) : IHostFeature
{
    private static readonly TimeSpan RecentRestart = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RecentLoss = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongMigration = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, (long Dropped, TimeSpan At)> _losses = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (int Restarts, TimeSpan At)> _restarts = new(StringComparer.Ordinal);

    public void Register(FeatureRegistry registry)
    {
        registry.AddCheck(new("MGR_MODULE_ERROR", "have failed", HealthSeverity.Error), () =>
            from agent in modules.All
            let snapshot = agent.Snapshot
            where snapshot.ReportedState == ModuleState.Failed && !IsWarningInCephMgr(agent, snapshot)
            select $"Module '{agent.Name}' has failed: {agent.AdaptHints(snapshot.ReportedReason)}");
        registry.AddCheck(new("MGR_MODULE_RESTARTED", "were restarted"), () =>
            from agent in modules.All
            let snapshot = agent.Snapshot
            where snapshot.ReportedState is not (ModuleState.Failed or ModuleState.Disabled) && WasRestarted(agent.Name, snapshot.Restarts)
            where !IsCorrectedMigration(agent, snapshot)
            select $"Module '{agent.Name}' has failed: {snapshot.RestartReason}; it was restarted (restarts so far: {snapshot.Restarts})");
        registry.AddCheck(new("MGR_MODULE_RELOAD", "failed to load their new code"), () =>
            from agent in modules.All
            let problem = agent.Snapshot.ReloadProblem
            where problem.Length > 0
            select $"Module '{agent.Name}' still runs its old code, because the new code failed to load: {agent.AdaptHints(problem)}");
        registry.AddCheck(new("MGR_MODULE_DEPENDENCY", "have failed dependencies"), () => modules.All.SelectMany(FailedDependencies));
        registry.AddCheck(new("MGR_MODULE_OPTION", "have an invalid option"), () =>
            from agent in modules.All
            where env.Backend.EnabledModules.Contains(agent.Name)
            from problem in agent.DescribeInvalidOptions()
                .Concat(agent.DescribeInvalidLogOptions().Select(static text => $"does not log as configured: {text}"))
            select $"Module '{agent.Name}' {problem}");
        registry.AddCheck(CheckKind.Limit, () => modules.All.SelectMany(OverLimits));
        registry.AddCheck(new("MGR_MODULE_SHARED", "may have crashed their shared process"), () => shared.Culprits);
        registry.AddCheck(new("MGR_MODULE_LEAK", "could not be unloaded"), () => runtimes.Leaks);
        var records = new RecordCheck(registry.Records);
        registry.AddCheck(new("MGR_MODULE_RECORD", "have an unreadable record"), () => records.FindProblems(env.Backend.Store));
    }

    /// <summary>
    /// Whether a module for ceph-mgr is down for a cause that is no health error there. ceph-mgr raises one only for a module that has
    /// loaded, has reported that it can run, and then fails. Tools such as Rook stop their work at a health error.
    /// </summary>
    private static bool IsWarningInCephMgr(ModuleAgent agent, MachineSnapshot snapshot) =>
        agent.Plugin is { IsCephPlugin: true } && snapshot.ReportedState is ModuleState.Failed or ModuleState.Unsupported
        && !(snapshot.HasFailedAfterLoad && agent.Declarations.CanRun);

    private static IEnumerable<string> FailedDependencies(ModuleAgent agent)
    {
        var snapshot = agent.Snapshot;
        if (IsWarningInCephMgr(agent, snapshot))
        {
            yield return $"Module '{agent.Name}' has failed dependency: {agent.AdaptHints(snapshot.ReportedReason)}";
        }
        else if (agent.Current is { Declarations.CanRun: false })
        {
            yield return $"Module '{agent.Name}' has failed dependency: {agent.Declarations.Reason}";
        }
        else if (snapshot is { BlockedBy: { } obstacle, ReportedFailure: null })
        {
            yield return $"Module '{agent.Name}' cannot start: {obstacle.Text}. It is blocked, and is retried automatically";
        }
        else if (agent is { State: ModuleState.Unsupported, Plugin: null })
        {
            yield return $"Module '{agent.Name}' cannot start: it is in no plugin path. It starts when its directory is restored";
        }
    }

    /// <summary>The last failure was that of a migration, and a migration has succeeded since.</summary>
    private static bool IsCorrectedMigration(ModuleAgent agent, MachineSnapshot snapshot) =>
        snapshot.Restarts == agent.Account.RestartsBeforeMigration
        && snapshot.RestartReason.StartsWith(StoreMigration.Failed, StringComparison.Ordinal);

    private bool WasRestarted(string module, int restarts)
    {
        var known = _restarts.GetValueOrDefault(module);
        if (restarts != known.Restarts)
        {
            known = (restarts, env.Clock());
            _restarts[module] = known;
        }

        return known.Restarts > 0 && env.Clock() - known.At < RecentRestart;
    }

    private IEnumerable<string> OverLimits(ModuleAgent agent)
    {
        if (agent.Account.SpinningSince is { } since && env.Clock() - since > env.Options.BusyTimeout)
        {
            yield return $"Module '{agent.Name}' has kept a CPU busy "
                    + $"for more than {env.Options.BusyTimeout.TotalSeconds:0} s (possibly an infinite loop)";
        }

        if (agent.Account.DataBytes is { } data && agent.Loaded?.Limits.DataMib is { } mib && data > (long)mib << 20)
        {
            yield return $"Module '{agent.Name}' has more than its limit of {mib} MiB in {env.Options.DataFolderOf(agent.Name)}; "
                    + $"delete files there or raise mgr/{agent.Name}/data_mib";
        }

        if (agent.Current?.Phase == RunPhase.Migrating && env.Time.GetUtcNow() - agent.Snapshot.Since > LongMigration)
        {
            yield return $"Module '{agent.Name}' has been migrating its stored data for more than {LongMigration.TotalMinutes:0} minutes";
        }

        if (agent.Log.Cluster.IsExceeded)
        {
            yield return $"Module '{agent.Name}' exceeds its cluster log rate limit; its lines are throttled or dropped";
        }

        if (IsLosing(agent))
        {
            yield return $"Module '{agent.Name}' exceeds its log rate limit; lines are being dropped ('module logs' counts them)";
        }

        if (agent.Current is { IsDebugged: false } current && current.Notifications.Oldest() is { } oldest
            && oldest.Since > env.Options.NotificationTimeout)
        {
            yield return $"Module '{agent.Name}' has been handling one notification ({oldest.Type}) "
                    + $"for more than {env.Options.NotificationTimeout.TotalSeconds:0} s";
        }
    }

    private bool IsLosing(ModuleAgent agent)
    {
        var dropped = agent.Log.Dropped;
        var known = _losses.GetValueOrDefault(agent.Name);
        if (dropped != known.Dropped)
        {
            known = (dropped, env.Clock());
            _losses[agent.Name] = known;
        }

        return known.Dropped > 0 && env.Clock() - known.At < RecentLoss;
    }
}
