using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Reports the registered health checks and the list of modules to the cluster.</summary>
internal sealed class HostReports(HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleRegistry plugins)
{
    private readonly Lock _reporting = new();
    private ImmutableSortedDictionary<string, HealthCheck> _published = ImmutableSortedDictionary<string, HealthCheck>.Empty;

    /// <summary>Called by the host's loop.</summary>
    public void PublishChecks(LoopGuard guard)
    {
        var checks = ImmutableSortedDictionary.Create<string, HealthCheck>(StringComparer.Ordinal);
        foreach (var sources in features.Checks.GroupBy(static check => check.Kind))
        {
            var kind = sources.Key;
            ImmutableArray<string> lines = [];
            var details = sources.SelectMany(static source => source.FindDetails());
            guard.Run(kind.Code, () => lines = [.. details.Select(env.Options.Hints.Adapt)]);
            if (!lines.IsEmpty)
            {
                checks = checks.Add(kind.Code, new HealthCheck(kind.Severity, Summarize(kind, lines), lines.Length, lines));
            }
        }

        if (env.Options.CephModulesAdvice is { } advice && plugins.MissingOfCeph is { Length: > 0 } missing)
        {
            var summary = $"mgr.{env.Backend.Identity.ManagerId} is running without Ceph's modules {string.Join(", ", missing)}";
            checks = checks.Add("MGR_CEPH_MODULES_MISSING", new HealthCheck(HealthSeverity.Warning, summary, missing.Length, [advice]));
        }

        if (!Same(checks, _published))
        {
            _published = checks;
            env.Backend.SetHealthChecks("", checks);
        }
    }

    public void ReportModules()
    {
        // Several threads report. The last report counts, so it must also be the last to read the modules.
        lock (_reporting)
        {
            env.Backend.ReportModules([.. modules.All.Select(Describe)]);
        }
    }

    /// <summary>As in Ceph, the summary shows a single detail and counts several modules. A module can have several details.</summary>
    private static string Summarize(CheckKind kind, ImmutableArray<string> lines)
    {
        if (lines.Length == 1)
        {
            return lines[0];
        }

        var count = lines.Select(static line => line.Split('\'') is ["Module ", var module, ..] ? module : line).Distinct().Count();
        return count == 1 ? $"{lines[0]} (and {lines.Length - 1} more)" : $"{count} mgr modules {kind.What}";
    }

    private ModuleReport Describe(ModuleAgent agent)
    {
        var snapshot = agent.Snapshot;
        var problem = agent.Plugin is { } plugin ? plugin.Problem ?? OutdatedCode.FindRefusal(plugin) : null;
        return new ModuleReport(
            agent.Name,
            snapshot.ReportedState is not ModuleState.Unsupported && agent.Plugin is not null && problem is null
                && agent.Declarations.CanRun,
            snapshot.ReportedState is ModuleState.Unsupported or ModuleState.Failed
                ? agent.AdaptHints(snapshot.ReportedReason)
                : problem ?? agent.Declarations.Reason,
            agent.Declarations.Options,
            agent.Declarations.Commands)
        {
            AreOptionsUnknown = agent is { Loaded: null, Description: null, Plugin.Problem: null },
            HasStrictOptions = agent.Plugin is { IsCephPlugin: false },
        };
    }

    private static bool Same(ImmutableSortedDictionary<string, HealthCheck> one, ImmutableSortedDictionary<string, HealthCheck> other) =>
        one.Count == other.Count && one.All(check => other.TryGetValue(check.Key, out var known)
            && known.Summary == check.Value.Summary && known.Detail.SequenceEqual(check.Value.Detail));
}
