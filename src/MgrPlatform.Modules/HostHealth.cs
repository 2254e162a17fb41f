using System.Collections.Immutable;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Runtimes.Sharing;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Services;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules;

/// <summary>
/// Names in the cluster's health every module that fails, was restarted, could not be reloaded, or is over a limit, with the reason.
/// A module that cannot run on this machine is no fault of the cluster: <c>module ls</c> shows it.
/// </summary>
internal sealed class HostHealth(HostContext context, VersionWatch versions, SharedGroup group, PackageMirror mirror, Scheduler scheduler)
{
    private static readonly TimeSpan RecentRestart = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RecentLoss = TimeSpan.FromMinutes(1);
    private const int MostLeaks = 100;

    private readonly RecordCheck _records = new([
        PackageRecords.Installations, PackageRecords.Reports, ScheduleStore.Runs, ScheduleStore.Pauses, StoredSecret.Records,
        ActionPage.Records, ModuleModes.Records,
    ]);
    private readonly Lock _lock = new();
    private readonly Lock _reporting = new();
    private readonly Queue<string> _leaks = new();
    private readonly Dictionary<string, (long Dropped, TimeSpan At)> _losses = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (int Restarts, TimeSpan At)> _restarts = new(StringComparer.Ordinal);
    private ImmutableSortedDictionary<string, HealthCheck> _published = ImmutableSortedDictionary<string, HealthCheck>.Empty;
    private bool _changed = true;

    /// <summary>Modules that every cluster wants, and that no plugin path has.</summary>
    public string[] MissingOfCeph { get; set; } = [];

    public void MarkChanged() => Volatile.Write(ref _changed, true);

    /// <summary>Reports a load context that did not go away.</summary>
    public void AddLeak(string leak)
    {
        lock (_lock)
        {
            _leaks.Enqueue(leak);
            if (_leaks.Count > MostLeaks)
            {
                _leaks.Dequeue();
            }
        }
    }

    /// <summary>Tells the cluster when the checks differ from those it knows; called by the host's loop.</summary>
    public void Publish(ICollection<ModuleAgent> agents)
    {
        var checks = Build([.. agents.OrderBy(agent => agent.Name, StringComparer.Ordinal)]);
        if (!Same(checks, _published))
        {
            _published = checks;
            context.Backend.SetHealthChecks("", checks);
        }

        if (Volatile.Read(ref _changed))
        {
            Report(agents);
        }
    }

    /// <summary>Tells the cluster what modules there are, with their options and commands.</summary>
    public void Report(IEnumerable<ModuleAgent> agents)
    {
        // The loop reports, and whoever waited for the modules. The last report stands, so it must be the last to have looked.
        lock (_reporting)
        {
            Volatile.Write(ref _changed, false);
            context.Backend.ReportModules([.. agents.Select(Describe)]);
        }
    }

    private static ModuleReport Describe(ModuleAgent agent)
    {
        var status = agent.Status();
        return new ModuleReport(
            agent.Name,
            status.State is not ModuleState.Unsupported && agent.Plugin is { Problem: null } && agent.Declarations.CanRun,
            status.State is ModuleState.Unsupported or ModuleState.Failed
                ? status.Reason
                : agent.Plugin?.Problem ?? agent.Declarations.Reason,
            HostOptions.AddTo(status.Options).RemoveAll(static option => option.IsSecret), // So that 'config set' refuses them.
            status.Commands);
    }

    private static bool Same(ImmutableSortedDictionary<string, HealthCheck> one, ImmutableSortedDictionary<string, HealthCheck> other) =>
        one.Count == other.Count && one.All(check => other.TryGetValue(check.Key, out var known)
            && known.Summary == check.Value.Summary && known.Detail.SequenceEqual(check.Value.Detail));

    private ImmutableSortedDictionary<string, HealthCheck> Build(IReadOnlyList<ModuleAgent> agents)
    {
        var checks = ImmutableSortedDictionary.CreateBuilder<string, HealthCheck>(StringComparer.Ordinal);
        var states = agents.Select(agent => (agent.Name, Status: agent.Status())).ToList();
        Add(checks, "MGR_MODULE_ERROR", HealthSeverity.Error, "have failed", states
            .Where(module => module.Status.State == ModuleState.Failed)
            .Select(module => (module.Name, $"Module '{module.Name}' has failed: {module.Status.Reason}")));
        Add(checks, "MGR_MODULE_RESTARTED", HealthSeverity.Warning, "were restarted", states
            .Where(module => module.Status.State is not (ModuleState.Failed or ModuleState.Disabled)
                && WasRestarted(module.Name, module.Status))
            .Select(module => (
                module.Name,
                $"Module '{module.Name}' has failed: {module.Status.RestartReason}; "
                    + $"it was restarted (restarts so far: {module.Status.Restarts})")));
        Add(checks, "MGR_MODULE_RELOAD", HealthSeverity.Warning, "failed to load their new code", states
            .Where(module => module.Status.ReloadProblem.Length > 0)
            .Select(module => (
                module.Name,
                $"Module '{module.Name}' still runs its old code, because the new code failed to load: {module.Status.ReloadProblem}")));
        Add(checks, "MGR_MODULE_DEPENDENCY", HealthSeverity.Warning, "have failed dependencies", agents.SelectMany(FailedDependencies));
        Add(checks, "MGR_MODULE_LIMIT", HealthSeverity.Warning, "are over a limit", agents.SelectMany(OverLimits));
        var schedules = scheduler.Stall is { } stall ? [stall] : scheduler.Failing.Select(DescribeFailing);
        Add(checks, "MGR_MODULE_SCHEDULE", HealthSeverity.Warning, "have a failing schedule", schedules);
        Add(checks, "MGR_MODULE_SECRET", HealthSeverity.Warning, "have an exposed secret", agents.SelectMany(
            agent => SecretCommands.FindExposed(context, agent)));
        var unreadable = _records.FindProblems(context.Backend.Store).Select(static text => ("", text));
        Add(checks, "MGR_MODULE_RECORD", HealthSeverity.Warning, "have an unreadable record", unreadable);
        var missing = context.Commands.Missing.Select(DescribeMissing);
        Add(checks, "MGR_MODULE_MISSING", HealthSeverity.Warning, "are enabled but missing", missing);
        Add(checks, "MGR_MODULE_SHARED", HealthSeverity.Warning, "may have crashed their shared process", group.Culprits);
        Add(checks, "MGR_MODULE_VERSION", HealthSeverity.Warning, "differ between managers", versions.Differences);
        if (context.Options.CephModulesAdvice is { } advice && MissingOfCeph is { Length: > 0 } lacking)
        {
            var summary = $"mgr.{context.Backend.Identity.ManagerId} is running without Ceph's modules {string.Join(", ", lacking)}";
            checks["MGR_CEPH_MODULES_MISSING"] = new HealthCheck(HealthSeverity.Warning, summary, lacking.Length, [advice]);
        }

        lock (_lock)
        {
            Add(checks, "MGR_MODULE_LEAK", HealthSeverity.Warning, "could not be unloaded", _leaks.Select(leak => ("", leak)));
        }

        return checks.ToImmutable();
    }

    private static void Add(
        ImmutableSortedDictionary<string, HealthCheck>.Builder checks,
        string code,
        HealthSeverity severity,
        string what,
        IEnumerable<(string Module, string Text)> found)
    {
        var lines = found.ToList();
        if (lines.Count > 0)
        {
            // As Ceph does: one is told in the summary, several are counted there and told in the detail.
            var summary = lines.Count == 1 ? lines[0].Text : $"{lines.Count} mgr modules {what}";
            checks[code] = new HealthCheck(severity, summary, lines.Count, [.. lines.Select(line => line.Text)]);
        }
    }

    private static IEnumerable<(string Module, string Text)> FailedDependencies(ModuleAgent agent)
    {
        if (agent.Current is { Declarations.CanRun: false })
        {
            yield return (agent.Name, $"Module '{agent.Name}' has failed dependency: {agent.Declarations.Reason}");
        }
        else if (agent.BlockedBy is { Length: > 0 } reason)
        {
            // Without the file's name, which differs for each attempt.
            yield return (
                agent.Name, $"Module '{agent.Name}' cannot start: {reason.Split(':')[0]}. It starts automatically when there is space");
        }
    }

    private static (string Module, string Text) DescribeFailing(ScheduleStatus schedule) =>
        (schedule.Module, $"Module '{schedule.Module}' has a failing schedule '{schedule.Declaration.Name}': {schedule.Error}");

    private (string Module, string Text) DescribeMissing(string name)
    {
        var manager = $"mgr.{context.Backend.Identity.ManagerId}";
        if (mirror.State.Problems.TryGetValue(name, out var problem))
        {
            return (name, $"Module '{name}' is installed as a package, but the active manager {manager} cannot use it: "
                + $"{ModuleText.OneLine(problem)}. The manager keeps retrying");
        }

        return (name, $"Module '{name}' is enabled, but the active manager {manager} does not have it. Install it on all managers with "
            + $"'ceph module install', copy it to {string.Join(" or ", context.Options.PluginPaths)} on that host, "
            + $"or run 'ceph mgr module disable {name}'");
    }

    private bool WasRestarted(string module, ModuleStatus status)
    {
        var known = _restarts.GetValueOrDefault(module);
        if (status.Restarts != known.Restarts)
        {
            known = (status.Restarts, context.Clock());
            _restarts[module] = known;
        }

        return known.Restarts > 0 && context.Clock() - known.At < RecentRestart;
    }

    private IEnumerable<(string Module, string Text)> OverLimits(ModuleAgent agent)
    {
        if (agent.Account.BusySince is { } since && context.Clock() - since > context.Options.BusyPatience)
        {
            yield return (
                agent.Name,
                $"Module '{agent.Name}' has kept a CPU busy "
                    + $"for more than {context.Options.BusyPatience.TotalSeconds:0} s (possibly an infinite loop)");
        }

        if (agent.Account.DataBytes is { } data && agent.Loaded?.Limits.DataMib is { } mib && data > (long)mib << 20)
        {
            yield return (
                agent.Name,
                $"Module '{agent.Name}' has more than its limit of {mib} MiB in {context.DataFolderOf(agent.Name)}; "
                    + $"delete files there or raise mgr/{agent.Name}/data_mib");
        }

        if (agent.Current is { Metrics.IsOverLimit: true } run)
        {
            yield return (
                agent.Name,
                $"Module '{agent.Name}' has reached its limit of {run.Plugin.Limits.MetricSeries} metric series; new series are dropped");
        }

        foreach (var limit in context.Told.ExceededLimitsOf(agent.Name))
        {
            yield return (agent.Name, $"Module '{agent.Name}' exceeds its limit of {limit}; the rest is not shown");
        }

        if (agent.Log.Cluster.IsExceeded)
        {
            yield return (agent.Name, $"Module '{agent.Name}' exceeds its cluster log rate limit; its lines are throttled or dropped");
        }

        if (IsLosing(agent))
        {
            yield return (
                agent.Name, $"Module '{agent.Name}' exceeds its log rate limit; lines are being dropped ('module logs' counts them)");
        }

        if (agent.Current?.Notifications.Oldest() is { } oldest && oldest.Since > context.Options.NotificationPatience)
        {
            yield return (
                agent.Name,
                $"Module '{agent.Name}' has been handling one notification ({oldest.Type}) "
                    + $"for more than {context.Options.NotificationPatience.TotalSeconds:0} s");
        }
    }

    private bool IsLosing(ModuleAgent agent)
    {
        var dropped = agent.Log.Dropped;
        var known = _losses.GetValueOrDefault(agent.Name);
        if (dropped != known.Dropped)
        {
            known = (dropped, context.Clock());
            _losses[agent.Name] = known;
        }

        return known.Dropped > 0 && context.Clock() - known.At < RecentLoss;
    }
}
