using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Supervision;

/// <summary>Enforces the resource limits of modules. Called by the host's loop.</summary>
internal sealed class ModuleWatchdog(
    HostEnvironment env, ModuleDirectory modules, TotalMemoryWatch total, HostSignals signals, RunReports reports)
    : IHostFeature, IDisposable
{
    private const long Mebibyte = 1 << 20;
    private const int OverloadedWorkItems = 500;
    private const double TimerTolerance = 0.9; // A timer may fire slightly early.
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, DataWatch> _data = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (int Run, int MemoryMib)> _reportedHeapLimits = new(StringComparer.Ordinal);
    private TimeSpan? _lastWatch;

    public void Register(FeatureRegistry registry)
    {
        registry.AddStep("limits", Watch);
        registry.AddCheck(new("MGR_MEMORY_LOW", "are short of memory"), () => total.Problems);
        CpuAlarm.Expired += signals.KeepPolling;
    }

    public void Dispose() => CpuAlarm.Expired -= signals.KeepPolling;

    /// <summary>Measures every module, and kills those that are over a limit or do not respond.</summary>
    private void Watch()
    {
        var now = env.Clock();
        var elapsed = now - (_lastWatch ??= now);
        if (elapsed < env.Options.AccountInterval * TimerTolerance)
        {
            signals.KeepPolling(); // An alarm that has expired is set again only by a measurement.
            return;
        }

        _lastWatch = now;
        foreach (var agent in modules.All)
        {
            var run = agent.Loaded;

            // The factor is read first, because a profile that ends meanwhile would leave its memory in the measurement.
            var memoryFactor = run is null ? 1 : ProfileRules.MemoryFactor(run.Runner);
            var usage = run?.Runner.Usage;
            agent.Account.Update(usage, elapsed, now, isServer: reports.FindUri(agent.Name) is not null);
            run?.ResidentBytes = usage?.ResidentBytes ?? 0;
            var candidates = agent.Runs.Initializer.Loading;
            if (run is null && candidates.Count == 0)
            {
                _data.Remove(agent.Name);
                agent.Account.DataBytes = null;
                continue;
            }

            if ((run?.Plugin ?? agent.Plugin) is not { } plugin)
            {
                continue;
            }

            if (candidates.Count > 0 || run is { IsIdle: false } || usage is { HasAlarm: false })
            {
                signals.KeepPolling();
            }

            var limits = run?.Limits ?? agent.LimitsOf(plugin, agent.Declarations);
            FollowHeapLimit(agent, run, limits);
            var dataExcess = FindDataExcess(agent, run?.Number, limits, run is null ? candidates[0].Usage : usage, now);
            KillGreedyCandidates(agent, candidates, dataExcess, now);
            if (HasHostStalled(lastWatch: now - elapsed))
            {
                run?.NoteHostStall();
            }

            var excess = run is null
                ? null
                : FindExcess(plugin, run.Runner, usage, limits, "", memoryFactor)
                    ?? FindLeftovers(agent, run.Runner, usage, limits, now);
            if (run is not null && (excess ?? dataExcess ?? run.FindFault(env.Options)) is { } fault)
            {
                agent.Fault(run.Number, fault);
            }
            else if (run is { IsDebugged: false })
            {
                total.Add(run.Runner, usage, isLoading: false, reason => agent.Fault(run.Number, reason));
            }
        }

        total.Check(now);
        if (total.IsScarce)
        {
            signals.KeepPolling();
        }
    }

    /// <summary>Acts once for each run and value when a run's heap limit differs from the module's limit.</summary>
    private void FollowHeapLimit(ModuleAgent agent, ModuleRun? run, PluginLimits limits)
    {
        if (run is null || agent.FindOutdatedHeapLimit() is not { } note)
        {
            _reportedHeapLimits.Remove(agent.Name);
            return;
        }

        if (_reportedHeapLimits.GetValueOrDefault(agent.Name) == (run.Number, limits.MemoryMib))
        {
            return;
        }

        _reportedHeapLimits[agent.Name] = (run.Number, limits.MemoryMib);

        // A module's first run can start before the host knows that memory_mib is the module's own option, and not a limit.
        var isOwnOption =
            !OperatorLimits.AreReserved(run.Plugin) && OperatorLimits.IsDeclared(run.Declarations.Options, OperatorLimits.Memory);

        // An operator's 'module reload' reaches only the active manager.
        if (isOwnOption || agent.IsStandby)
        {
            agent.Post(new ModuleInput.Reload());
        }
        else
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, note);
        }
    }

    /// <summary>A long garbage collection, a paused machine or a backlog of OSD reports is not the fault of any module.</summary>
    private bool HasHostStalled(TimeSpan lastWatch) =>
        env.Clock() - lastWatch > (signals.WasIdle ? env.Options.IdleInterval : env.Options.AccountInterval) + MaxPause
        || ThreadPool.PendingWorkItemCount > OverloadedWorkItems;

    private static string? FindExcess(Plugin plugin, IRunner runner, ProcessUsage? usage, PluginLimits limits, string when, int factor = 1)
    {
        if (!runner.HasOwnLimits || usage is not { } used)
        {
            return null;
        }

        if (used.ResidentBytes > limits.MemoryMib * Mebibyte * factor)
        {
            return $"it used {used.ResidentBytes / Mebibyte} MiB of memory{when}; its limit is {limits.MemoryMib} MiB "
                + (runner.Heap?.Advice ?? Advice(plugin.Name, OperatorLimits.Memory) + HeapLimit.PgStatsAdvice(plugin));
        }

        return used.Processes > limits.Processes
            ? $"it had {used.Processes} processes{when}; its limit is {limits.Processes} {Advice(plugin.Name, "processes")}"
            : null;
    }

    /// <summary>Files in the message directory share the limit with the data. Unlike the data, they are deleted with the run.</summary>
    private static string? FindLeftovers(ModuleAgent agent, IRunner runner, ProcessUsage? usage, PluginLimits limits, TimeSpan now)
    {
        if (limits.DataMib == PluginLimits.Unlimited || runner.PollLeftoverMessages(usage, now) is not { } bytes)
        {
            return null;
        }

        var room = Math.Max(Mebibyte, (limits.DataMib * Mebibyte) - (agent.Account.DataBytes ?? 0));
        return bytes > room
            ? $"it left {bytes / Mebibyte} MiB in its message directory; the limit for that and its data is {limits.DataMib} MiB "
                + Advice(agent.Name, "data_mib")
            : null;
    }

    private static string Advice(string module, string limit) =>
        $"(limits.{limit}; 'ceph config set mgr mgr/{module}/{limit} N' raises it)";

    /// <summary>A run that is still loading has no place in the machine yet, so its end is the failure of its start.</summary>
    private void KillGreedyCandidates(ModuleAgent agent, ImmutableList<IRunner> candidates, string? dataExcess, TimeSpan now)
    {
        if (candidates.Count == 0 || agent.Plugin is not { } plugin)
        {
            return;
        }

        var limits = agent.LimitsOf(plugin, agent.Declarations);
        foreach (var runner in candidates)
        {
            var usage = runner.Usage;
            var excess = FindExcess(plugin, runner, usage, limits, " while it was loading")
                ?? FindLeftovers(agent, runner, usage, limits, now);
            if ((excess ?? dataExcess) is { } reason)
            {
                runner.Kill(reason);
            }
            else if (!agent.IsAttaching)
            {
                total.Add(runner, usage, isLoading: true, runner.Kill);
            }
        }
    }

    /// <summary>
    /// A restart frees no disk space. So only growth above the limit is a fault, and a module that is over its limit can run to clean up.
    /// </summary>
    private string? FindDataExcess(ModuleAgent agent, int? run, PluginLimits limits, ProcessUsage? usage, TimeSpan now)
    {
        if (limits.DataMib == PluginLimits.Unlimited)
        {
            _data.Remove(agent.Name);
            agent.Account.DataBytes = null;
            return null;
        }

        // A run is not blamed for what its predecessor wrote last. It keeps the baseline that was measured while it was loading.
        if (!_data.TryGetValue(agent.Name, out var watch) || (watch.Run is not null && watch.Run != run))
        {
            _data[agent.Name] = watch = new DataWatch(CreateMeter(agent.Name));
        }

        watch.Run = run;
        if (watch.Meter.Poll(usage, now) is not { } bytes)
        {
            return null;
        }

        agent.Account.DataBytes = bytes;
        var isOver = bytes > limits.DataMib * Mebibyte;

        // The slack is for a cleanup that writes a journal first, and for the runner's own temporary files.
        var hasGrown = bytes > watch.Baseline + Mebibyte;
        watch.Baseline = isOver && !hasGrown ? Math.Min(bytes, watch.Baseline ?? bytes) : bytes;
        return isOver && hasGrown
            ? $"its data directory grew to {bytes / Mebibyte} MiB; its limit is {limits.DataMib} MiB {Advice(agent.Name, "data_mib")}"
            : null;
    }

    private DataFolderMeter CreateMeter(string module)
    {
        var caches = env.Options.CacheFolderOf(module);
        return new DataFolderMeter([Path.GetFullPath(env.Options.DataFolderOf(module)), caches], Total);

        long Total(IEnumerable<(string Path, long Bytes)> files, TimeSpan now) => files
            .AggregateBy(file => file.Path.StartsWith(caches, StringComparison.Ordinal), 0L, static (sum, file) => sum + file.Bytes)
            .Sum(static part => part.Key ? Math.Max(0, part.Value - ModuleCaches.FreeBytes) : part.Value);
    }

    private sealed record DataWatch(DataFolderMeter Meter)
    {
        /// <summary>Null while the run is loading.</summary>
        public int? Run { get; set; }

        /// <summary>The size from which growth is counted; null before the first measurement.</summary>
        public long? Baseline { get; set; }
    }
}
