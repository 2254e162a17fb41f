using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>
/// Fails over when this manager cannot run a module because of its own disk or a package that it lacks, and a standby has neither
/// problem. Owned by the host's loop.
/// </summary>
internal sealed partial class StandbyYield(
    HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins, PackageMirror mirror, VersionWatch versions,
    CancellationToken stopping) : IHostFeature
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(15);

    /// <summary>Longer than a probe's interval, so that a standby on the same full disk has reported it by then.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(25);

    /// <summary>The monitors choose the successor, and a standby's report can be wrong. This bounds the failovers in any case.</summary>
    private static readonly TimeSpan YieldInterval = TimeSpan.FromMinutes(10);

    private Task _work = Task.CompletedTask;
    private TimeSpan _nextWork;
    private TimeSpan? _troubleSince;

    private string Self => env.Backend.Identity.ManagerId;

    private DiskRecord Own => DiskRecord.Records.Find(env.Backend.Store, Self).Value ?? new DiskRecord(DiskRecord.CurrentFormat);

    public void Register(FeatureRegistry registry)
    {
        if (!env.Options.IsSidecar)
        {
            registry.Records.Add(DiskRecord.Records);
            registry.AddStep("yield", Step);
            registry.BeforeDrain.Add(() => _work);
        }
    }

    private void Step()
    {
        var now = env.Clock();
        var trouble = plugins.IsStandby ? null : env.Backend.EnabledModules.Select(FindTrouble).OfType<string>().FirstOrDefault();
        _troubleSince = trouble is null ? null : _troubleSince ?? now;
        if (!_work.IsCompleted || now < _nextWork)
        {
            return;
        }

        if (plugins.IsStandby)
        {
            Begin(ReportDiskAsync);
        }
        else if (now - _troubleSince >= GracePeriod && !HasYieldedRecently() && versions.Standbys().Any(CanTakeOver)
            && env.Backend.EnabledModules.Where(IsDown).Select(FindTrouble).OfType<string>().FirstOrDefault() is { } cause)
        {
            Begin(() => YieldAsync(cause));
        }
    }

    /// <summary>A module stays blocked until it works, but the attempt that is running now may be the one that does.</summary>
    private bool IsDown(string module) => modules.Find(module)?.Current is null;

    private string? FindTrouble(string module)
    {
        var agent = modules.Find(module);
        var obstacle = agent?.Snapshot.BlockedBy;
        var lacksCode = agent?.Plugin is null || obstacle is not null;
        var problem = obstacle is { IsDisk: true } ? obstacle.Text : lacksCode ? mirror.State.Problems.GetValueOrDefault(module) : null;
        return problem is null ? null : $"it cannot run the module '{module}': {problem}";
    }

    private bool HasYieldedRecently() => Own.YieldedAt is { } time && (env.Time.GetUtcNow() - time).Duration() < YieldInterval;

    /// <summary>It must have every module that this manager has, or the failover would trade one stopped module for another.</summary>
    private bool CanTakeOver(KeyValuePair<string, string[]> standby)
    {
        var (manager, listed) = standby;
        var disk = DiskRecord.Records.Find(env.Backend.Store, manager);
        var report = new PackageRecords(env.Backend.Store).ReportOf(manager);
        return manager != Self && disk.Problem is null && disk.Value?.Problem is null && env.Backend.EnabledModules.All(HasModule);

        bool HasModule(string module)
        {
            if (report?.Problems.ContainsKey(module) == true)
            {
                return false;
            }

            return mirror.State.Versions.TryGetValue(module, out var version)
                ? listed.Contains(module) && report?.FindAvailable(module) == version
                : listed.Contains(module) || (modules.Find(module)?.Plugin is null && FindTrouble(module) is null);
        }
    }

    /// <summary>The host's loop must wait neither for a failing disk nor for the monitors.</summary>
    private void Begin(Func<Task> work)
    {
        _nextWork = env.Clock() + ProbeInterval;
        _work = Task.Run(async () =>
        {
            try
            {
                await work();
            }
            catch (Exception error) when (error is ModuleCallException or CommandException)
            {
                NotStored(env.Logger, error.Message);
            }
        });
    }

    private async Task ReportDiskAsync()
    {
        var record = Own with { Problem = new ObstacleFinder(env).FindOnDisk()?.Text };
        if (record != Own)
        {
            await DiskRecord.Records.PutAsync(env.Backend, Self, record, stopping);
        }
    }

    private async Task YieldAsync(string trouble)
    {
        var record = new DiskRecord(DiskRecord.CurrentFormat, new ObstacleFinder(env).FindOnDisk()?.Text, env.Time.GetUtcNow());
        await DiskRecord.Records.PutAsync(env.Backend, Self, record, stopping);

        // The write can have waited for a whole monitor outage, which must not count toward the interval between failovers.
        if (env.Time.GetUtcNow() - record.YieldedAt > ProbeInterval)
        {
            await DiskRecord.Records.PutAsync(env.Backend, Self, record with { YieldedAt = env.Time.GetUtcNow() }, stopping);
        }

        Yielding(env.Logger, trouble);
        env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "warning", $"mgr.{Self} fails over to a standby, because {trouble}"));
        var command = new JsonObject { ["prefix"] = "mgr fail", ["who"] = Self };
        var result = await env.Backend.SendCommandAsync(new CommandTarget("mon", ""), command, default, stopping);

        // The term can end before the reply arrives.
        if (!result.IsSuccess && result.Code != -Errno.Stale)
        {
            Refused(env.Logger, result.Status, Self);
        }
    }

    [LoggerMessage(EventId = 4045, Level = LogLevel.Warning, Message = "This manager fails over to a standby, because {Reason}")]
    private static partial void Yielding(ILogger logger, string reason);

    [LoggerMessage(
        EventId = 4046, Level = LogLevel.Error, Message = "The monitors refused the failover: {Reason}; run 'ceph mgr fail {Manager}'")]
    private static partial void Refused(ILogger logger, string reason, string manager);

    [LoggerMessage(EventId = 4047, Level = LogLevel.Warning, Message = "Cannot store the state of this manager's disk: {Reason}; retrying")]
    private static partial void NotStored(ILogger logger, string reason);
}
