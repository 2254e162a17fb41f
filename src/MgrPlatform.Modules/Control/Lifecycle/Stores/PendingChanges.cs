using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>Carries out each <see cref="PendingChange"/>. Thread-safe.</summary>
internal sealed partial class PendingChanges(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, HostSignals signals, StoreWriter writer)
{
    private const int RememberedImports = 8;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _errnos = new(StringComparer.Ordinal);

    /// <summary>Why the last attempt to make this change has failed; null if it has not.</summary>
    public string? FindProblem(string module, PendingChange change) =>
        LastAttempt(module) is { Problem.IsCompletedSuccessfully: true } done && done.Change == change.Id ? done.Problem.Result : null;

    /// <summary>The errno of the module's last failed attempt. A retry may have begun before the caller reads it.</summary>
    public int ErrnoOf(string module) => _errnos.GetValueOrDefault(module, Errno.InputOutput);

    public bool IsBusy(string module) => LastAttempt(module) is { Problem.IsCompleted: false };

    public Task WhenIdleAsync()
    {
        lock (_lock)
        {
            return Task.WhenAll(_attempts.Values.Select(static attempt => attempt.Problem));
        }
    }

    /// <summary>Makes the change, or joins the attempt in progress. No run of the module may be able to act meanwhile.</summary>
    /// <param name="isWanted">A run makes only the change that belongs to its code.</param>
    /// <returns>Null when no such change is left, or else the reason.</returns>
    public async Task<string?> FinishAsync(string module, Func<PendingChange, bool> isWanted)
    {
        // An attempt continues when another command replaces its change, and nothing may start until its last write is over.
        while (IsBusy(module) || FindWanted() is not null)
        {
            Task<string?> attempt;
            lock (_lock)
            {
                if (!IsBusy(module) && FindWanted() is { } change)
                {
                    _attempts[module] = new Attempt(change.Id, Task.Run(() => AttemptAsync(module, change)));
                }

                attempt = LastAttempt(module)?.Problem ?? Task.FromResult<string?>(null);
            }

            if (await attempt is { } problem && FindWanted() is not null)
            {
                return problem;
            }
        }

        return null;

        PendingChange? FindWanted() => PendingChange.Find(env.Backend.Store, module) is { } found && isWanted(found) ? found : null;
    }

    private Attempt? LastAttempt(string module)
    {
        lock (_lock)
        {
            return _attempts.GetValueOrDefault(module);
        }
    }

    private async Task<string?> AttemptAsync(string module, PendingChange change)
    {
        var what = change.Data is null ? "its options could not be changed" : "its stored data could not be replaced";
        try
        {
            await MakeAsync(module, change, signals.Stopping);
            return null;
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            _errnos.TryRemove(module, out _);
            return $"{what}, because the manager is stopping";
        }
        catch (Exception error) when (error is CommandException or ModuleCallException or InvalidDataException)
        {
            _errnos[module] = MonitorRequests.ErrnoOf(error);
            NotMade(env.Logger, module, what, error.Message);
            return $"{what}: {error.Message}";
        }
    }

    private async Task MakeAsync(string module, PendingChange change, CancellationToken cancellationToken)
    {
        var backend = env.Backend;
        var inForce = PendingChange.InForce(backend.Store, module);
        var replaced = inForce.Take(inForce.FindIndex(other => other.Id == change.Id));

        // Right after a failover, this manager may still see a change that is finished. Repeating it would undo later writes.
        var key = $"{PendingChange.Records.Prefix}{module}/{change.Id}";
        var copies = new StoreCopies(env, module);
        if ((await backend.ReadStoreAsync(key, cancellationToken)).ContainsKey(key))
        {
            if (change.Data is { } data)
            {
                await ReplaceDataAsync(module, copies, change, data, cancellationToken);
            }

            var stored = change.Options is { Count: > 0 } ? await backend.ReadSharedOptionsAsync(cancellationToken) : KeySnapshot.Empty;
            foreach (var (name, value) in change.Options ?? [])
            {
                if (stored.GetValueOrDefault(StoreKey.Of(module, name)) != value)
                {
                    await backend.SetOptionAsync(StoreKey.Of(module, name), value, cancellationToken);
                }
            }

            if (change.IsPurge)
            {
                await PurgeRecordsAsync(module, change, copies, cancellationToken);
            }
        }

        // Its own record goes last, or a change that it has replaced would come into force.
        List<PendingChange> finished = [.. replaced, change];
        foreach (var each in finished)
        {
            await PendingChange.Records.RemoveAsync(backend, $"{module}/{each.Id}", cancellationToken);
        }

        await copies.SweepAsync(finished.Select(static each => each.Data).OfType<StoreCopy>(), cancellationToken);
    }

    private async Task PurgeRecordsAsync(string module, PendingChange change, StoreCopies copies, CancellationToken cancellationToken)
    {
        if (copies.Record.Copies.Length > 0)
        {
            await copies.PurgeAsync(cancellationToken);
        }

        foreach (var set in features.Records.Where(static set => set.IsPurged && set != PendingChange.Records))
        {
            await set.RemoveAllAsync(env.Backend, module, cancellationToken);
        }

        foreach (var step in features.PurgeSteps)
        {
            await step(module, change, cancellationToken);
        }
    }

    private async Task ReplaceDataAsync(
        string module, StoreCopies copies, PendingChange change, StoreCopy data, CancellationToken cancellationToken)
    {
        var wanted = await copies.LoadAsync(data, cancellationToken);
        var version = StoreVersionRecord.Records.Find(env.Backend.Store, module).Value ?? new(StoreVersionRecord.CurrentFormat, 1);
        var isWhole = version.Format != StoreVersionRecord.ReplacingFormat;
        var record = copies.Record.WithRestored(data);
        if (isWhole && (!change.SkipsCopy || change.NeededNoCopy))
        {
            record = await KeepPresentAsync(module, copies, change, wanted, cancellationToken) is { } copy ? record.With(copy) : record;
        }

        await copies.UpdateAsync(record, cancellationToken);
        version = version with { Format = StoreVersionRecord.ReplacingFormat };
        await StoreVersionRecord.Records.PutAsync(env.Backend, module, version, cancellationToken);
        await writer.DiscardAsync(module).WaitAsync(cancellationToken);
        await copies.Store.ReplaceAsync(wanted, cancellationToken);
        if (change.Request is { } request)
        {
            // Not earlier, because another import can take the place of one that fails halfway.
            string[] imports = [.. (record.Imports ?? []).Prepend(request).Distinct().Take(RememberedImports)];
            await copies.UpdateAsync(record with { Imports = imports }, cancellationToken);
        }

        // The state that the last run had in memory belongs to the data that is gone.
        var agent = modules.Find(module);
        agent?.Runs.Phases.HandOver.Discard();
        var news = $"its stored data was replaced ({data.Describe()})";
        agent?.Log.Write(LogLevel.Information, ModuleLog.HostSource, news);
        env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "info", $"Module {module}: {news}"));
    }

    /// <returns>The uploaded copy of the data that is about to be replaced; null if nothing would be lost.</returns>
    private async Task<StoreCopy?> KeepPresentAsync(
        string module, StoreCopies copies, PendingChange change, StoreExport wanted, CancellationToken cancellationToken)
    {
        var present = await copies.Store.ReadAsync(cancellationToken);
        if (present.Values.Count == 0 || ModuleStore.HaveSameValues(present, wanted))
        {
            return null;
        }

        // If this change has a copy already, an earlier release may have replaced a part of the data without marking it.
        var isSecondCopy = copies.Record.Copies.Any(kept => kept.Change == change.Id);

        var version = StoreVersionRecord.Records.Find(env.Backend.Store, module).Value;
        var isAdditional = isSecondCopy || change.NeededNoCopy || version is { MigratingFrom: not null, Copy: not null };
        var copy = await copies.UploadAsync(present, change.Package is null ? "before an import" : "before a rollback", cancellationToken);
        return copy with { Change = change.Id, IsLeftover = change.IsUndo || isSecondCopy, IsAdditional = isAdditional };
    }

    [LoggerMessage(EventId = 4049, Level = LogLevel.Warning, Message = "Module {Module}: {What}: {Reason}; retrying")]
    private static partial void NotMade(ILogger logger, string module, string what, string reason);

    private sealed record Attempt(string Change, Task<string?> Problem);
}
