using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Packages;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>
/// Watches the new version after an upgrade, and restores the previous one if it fails. A watch belongs to the module's record and not to
/// the command: it continues when the client disconnects, and starts over on the next active manager. Safe from any thread.
/// </summary>
internal sealed partial class UpgradeWatch(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleRegistry plugins, PackageStore store, PackageCache cache,
    PackageMirror mirror, PackageCommitter committer, PackageReplies replies, ChangePlanner planner, PackageLocks locks,
    CancellationToken stopping) : IHostFeature
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    // Long enough for a download by a manager that has just become active. A load that hangs fails by its own timeout.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    // A client resends its command as soon as the new manager is available.
    private static readonly TimeSpan ResendWindow = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = []; // By the watch's ID.


    public void Register(FeatureRegistry registry)
    {
        registry.AddStep("upgrades", () => Follow(isActive: !plugins.IsStandby));
        registry.BeforeDrain.Add(WhenIdleAsync);
    }

    /// <summary>Starts the watches that the records ask for. For the host's loop.</summary>
    private void Follow(bool isActive)
    {
        var watched = isActive ? mirror.FindWatched() : [];
        lock (_lock)
        {
            foreach (var (id, entry) in _entries)
            {
                if (entry.Verdict.IsCompleted && !IsAwaitingResend(entry) && !watched.Exists(pair => pair.Installation.Watch!.Id == id))
                {
                    _entries.Remove(id);
                }
            }

            watched.ForEach(pair => Start(pair.Module, pair.Installation));
        }
    }

    /// <summary>For a command that holds the module's lock, and has read or written this record.</summary>
    /// <returns>Null when the new version has passed; otherwise the command's error.</returns>
    public Task<CommandException?> Join(string module, Installation watched)
    {
        lock (_lock)
        {
            var entry = Start(module, watched);
            entry.HasClient = true;
            return entry.Verdict;
        }
    }

    /// <summary>The error for a client that resends its command after this manager has already undone the upgrade.</summary>
    public CommandException? TakeUnreportedFailure(string module, string sha256)
    {
        lock (_lock)
        {
            var entry = _entries.Values.FirstOrDefault(each => each.Module == module && each.Sha256 == sha256 && IsAwaitingResend(each));
            entry?.HasClient = true;
            return entry?.Failure;
        }
    }

    public static string NewId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>After <c>stopping</c> was cancelled.</summary>
    private Task WhenIdleAsync()
    {
        lock (_lock)
        {
            return Task.WhenAll(_entries.Values.Select(static entry => entry.Verdict));
        }
    }

    /// <summary>The background work of the module that fails before an upgrade. The watch ignores it.</summary>
    public IEnumerable<string> FindFailingWork(string module) =>
        modules.Find(module) is { } agent ? features.BackgroundWork.SelectMany(work => work.FindFailing(agent)) : [];

    private bool IsAwaitingResend(Entry entry) =>
        entry is { HasClient: false, Failure: not null } && env.Clock() - entry.FailedAt < ResendWindow;

    private Entry Start(string module, Installation watched)
    {
        var watch = watched.Watch!;
        if (!_entries.TryGetValue(watch.Id, out var entry))
        {
            _entries[watch.Id] = entry = new Entry(module, watched.Current.Version, watched.Current.Sha256, watch);
            entry.Verdict = Task.Run(() => RunAsync(entry), CancellationToken.None);
        }

        return entry;
    }

    private async Task<CommandException?> RunAsync(Entry entry)
    {
        var gate = modules.Find(entry.Module)?.Gate;
        gate?.BeginWatch();
        try
        {
            Observation? seen = null;
            while (true)
            {
                seen ??= await ObserveAsync(entry);
                if (await TryConcludeAsync(entry, seen) is { } conclusion)
                {
                    return conclusion.Error;
                }

                await Task.Delay(RetryInterval, env.Time, stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return new CommandException(
                Errno.TryAgain,
                $"the manager stopped while it was watching {entry.Module} {entry.Version}, and the next active manager continues; "
                    + "repeat the command to get the result");
        }
        finally
        {
            gate?.EndWatch();
        }
    }

    /// <returns>Null when the record seems to have changed first.</returns>
    private async Task<Observation?> ObserveAsync(Entry entry)
    {
        var folder = cache.FolderOf(entry.Sha256, entry.Module);
        var duration = TimeSpan.FromSeconds(entry.Watch.Seconds);
        var end = env.Clock() + StartTimeout + duration;
        var alreadyFailing = entry.Watch.FailingSchedules?.Split(' ');
        TimeSpan? since = null;
        while (mirror.FindWatched().Exists(pair => pair.Installation.Watch!.Id == entry.Watch.Id))
        {
            var agent = modules.Find(entry.Module);
            if (agent?.Runs.Failures.ReasonFor(folder) is { } reason)
            {
                return new Observation(reason);
            }

            if (alreadyFailing is not null && agent?.Runs.Failures.WorkReasonFor(folder, alreadyFailing) is { } workReason)
            {
                return new Observation(workReason);
            }

            // The time counts from the start of the new 'serve', which waits for the old run to exit. A disabled module cannot fail.
            var readiness = Readiness.Of(env, entry.Module, agent);
            var isHeldBack = agent is not null && features.BackgroundWork.Exists(work => work.IsHeldBack(agent));
            var now = env.Clock();
            var isServing = readiness.ServingFor is not null && !isHeldBack;
            end = readiness.IsChangingData ? now + StartTimeout + duration : end; // A step that makes no progress has its own timeout.
            since = isServing || !env.Backend.EnabledModules.Contains(entry.Module) ? since ?? now : null;
            if (now - since >= duration)
            {
                return new Observation(Failure: null);
            }

            if (now > end && since is null)
            {
                var cause = mirror.State.Problems.GetValueOrDefault(entry.Module) ?? agent?.Status().Reason ?? "";
                return new Observation($"it did not start within {StartTimeout.TotalMinutes} minutes{ModuleAgent.Because(cause)}");
            }

            await Task.Delay(PollInterval, env.Time, stopping);
        }

        return null;
    }

    /// <returns>Null when the watch must continue, or the monitors did not take the result.</returns>
    private async Task<Conclusion?> TryConcludeAsync(Entry entry, Observation? seen)
    {
        try
        {
            using var held = mirror.Hold();
            using var locked = await locks.LockAsync(entry.Module, stopping);
            var record = (await store.ReadAsync(stopping)).Find(entry.Module);
            if (record?.Watch?.Id != entry.Watch.Id)
            {
                return new Conclusion(record?.Current.Sha256 == entry.Sha256 ? null : Undone(entry, seen?.Failure));
            }

            if (seen is null)
            {
                return null; // This manager's copy of the records is behind.
            }

            if (seen.Failure is { } reason && record.Previous is { } previous)
            {
                var failure = await RollBackAsync(entry, record, previous, reason);
                lock (_lock)
                {
                    (entry.Failure, entry.FailedAt) = (failure, env.Clock());
                }

                return new Conclusion(failure);
            }

            await KeepAsync(entry.Module, record);
            return new Conclusion(Error: null);
        }
        catch (Exception error) when (error is CommandException or ModuleCallException or IOException or UnauthorizedAccessException)
        {
            stopping.ThrowIfCancellationRequested();
            if (!entry.HasWarned)
            {
                entry.HasWarned = true;
                NotConcluded(env.Logger, entry.Module, error.Message);
            }

            return null;
        }
    }

    /// <summary>No signature or policy is checked: this restores exactly what was in force a moment ago.</summary>
    private async Task<CommandException> RollBackAsync(Entry entry, Installation record, StoredPackage previous, string reason)
    {
        var module = entry.Module;
        try
        {
            await cache.EnsureAsync(module, previous, store, stopping);
            mirror.MarkAvailable(module, previous.Sha256);
        }
        catch (CommandException)
        {
            // The mirror keeps trying to fetch it, and health reports why it cannot.
        }

        var plugin = cache.PluginOf(module, previous.Sha256);
        var data = await planner.DecideAsync(plugin, new DataPolicy(DataPolicy.Kind.Watch), stopping);
        var hasCopy = data.HasMigrationCopy && await IsWholeAsync(module, data.RestorableCopy!);
        var leftovers = DescribeLeftovers(entry); // Before the restored code writes keys of its own.
        var isCommitted = data.Refusal is null && (hasCopy || data.Restored is null);
        if (isCommitted)
        {
            var restored = new Installation(Installation.CurrentFormat, previous, entry.Watch.Older, entry.Watch.WasRolledBack)
            {
                PreviousOptions = entry.Watch.OlderOptions,
                Options = entry.Watch.OlderValues,
                RolledBackFrom = entry.Version,
                Requests = record.Requests,
            };
            var options = await planner.ReadRollbackOptionsAsync(module, record, stopping);
            var change = new PackageChange(plugin, restored, new(DataPolicy.Kind.Watch), options);
            data = (await committer.CommitAsync(change, stopping)).Data;
            hasCopy = data.HasMigrationCopy;
        }

        if (!isCommitted || data.Refusal is not null)
        {
            await KeepAsync(module, record);
            var news = env.Options.Hints.Adapt(DescribeRefusal(entry, previous, data, hasCopy));
            Report(module, $"{module} {entry.Version} failed after the upgrade: {reason}; {news}");
            return new CommandException(Errno.Invalid, $"{module} {entry.Version} failed after the upgrade: {reason}\n{news}");
        }

        leftovers = data.Restored is null ? DescribeLeftovers(entry) ?? leftovers : null; // Its shutdown may have written more.
        Report(module, $"{module} {entry.Version} failed after the upgrade, so it was rolled back to {previous.Version}: {reason}");
        if (leftovers is not null)
        {
            Report(module, leftovers);
        }

        await committer.SweepAsync(() => record.Packages, stopping);
        var (state, _) = await replies.DescribeStateAsync(module, isEnabled: false, isCaller: false, stopping);
        var withData = data.Restored is null ? "" : " with its data";
        var outcome = $"{module} {previous.Version} was restored{withData}{state}" + (leftovers is null ? "" : $"\nwarning: {leftovers}");
        return new CommandException(Errno.Invalid, $"{module} {entry.Version} failed after the upgrade: {reason}\n{outcome}");
    }

    /// <summary>Only an operator may give up what the new version has stored.</summary>
    private static string DescribeRefusal(Entry entry, StoredPackage previous, DataPlan data, bool hasCopy)
    {
        var count = data.RevertedKeys is { } keys ? $" and reverts {keys} key(s)" : "";
        var expectsRepeat = hasCopy && data.Data.Record.Value is not { AcceptsUndo: true };
        var cause = data.Code.Problem is null ? data.Conflict : $"this manager cannot read the store_version of {previous.Version}";
        cause += expectsRepeat ? ", and its migration was begun by code for an earlier mgrp" : "";
        var (flag, effect) = (hasCopy, expectsRepeat) switch
        {
            (false, _) => ("--force", $" if {previous.Version} can read the data"),
            (_, true) => ("--restore-data", ", which restores the store from before the migration"),
            _ => ("--restore-data", $", which sets aside what {entry.Version} has stored since its migration{count}"),
        };
        var command = $"ceph module rollback {entry.Module} {flag} --from {entry.Version}";
        return $"it was not rolled back, because {cause}; upgrade to a corrected version, or run '{command}'{effect}";
    }

    /// <summary>A copy that someone has deleted or damaged would leave the module without any usable data.</summary>
    private async Task<bool> IsWholeAsync(string module, StoreCopy copy)
    {
        try
        {
            await new StoreCopies(env, module).LoadAsync(copy, stopping);
            return true;
        }
        catch (CommandException error) when (error.Errno is Errno.NotFound or Errno.InputOutput)
        {
            return false;
        }
    }

    private string? DescribeLeftovers(Entry entry) =>
        modules.Find(entry.Module)?.Runs.Failures.Written.Describe(cache.FolderOf(entry.Sha256, entry.Module)) is { } keys
            ? $"{entry.Module} {entry.Version} changed these store keys, which were not restored: {keys}"
            : null;

    private async Task KeepAsync(string module, Installation record)
    {
        await store.CommitAsync(module, record with { Watch = null }, stopping);
        await committer.SweepAsync(() => record.Packages, stopping);
    }

    private void Report(string module, string news)
    {
        modules.Find(module)?.Log.Write(LogLevel.Warning, ModuleLog.HostSource, news);
        env.Backend.WriteClusterLog(new ClusterLogEntry("audit", "info", $"module upgrade: {news}"));
        env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "warning", $"Module {news}"));
    }

    private static CommandException Undone(Entry entry, string? failure) => new(
        Errno.Canceled,
        $"{entry.Module} {entry.Version} was rolled back or removed while it was being watched{ModuleAgent.Because(failure ?? "")}");

    [LoggerMessage(
        EventId = 4043, Level = LogLevel.Warning, Message = "Cannot store the result of the upgrade of {Module}: {Reason}; retrying")]
    private static partial void NotConcluded(ILogger logger, string module, string reason);

    /// <param name="Failure">Null when the new version ran long enough.</param>
    private sealed record Observation(string? Failure);

    private sealed record Conclusion(CommandException? Error);

    private sealed record Entry(string Module, string Version, string Sha256, PendingWatch Watch)
    {
        public Task<CommandException?> Verdict { get; set; } = Task.FromResult<CommandException?>(null);

        public bool HasClient { get; set; }

        public bool HasWarned { get; set; }

        public CommandException? Failure { get; set; }

        public TimeSpan FailedAt { get; set; }
    }
}
