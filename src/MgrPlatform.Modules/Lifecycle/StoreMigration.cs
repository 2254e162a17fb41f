using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// Copies a module's store, and then runs its migration step between two writes of its record, so that an interrupted step is run again.
/// </summary>
internal sealed class StoreMigration(HostEnvironment env, ModuleLog log)
{
    /// <returns>Whether a migration was due, so that the module has to be loaded again.</returns>
    /// <exception cref="ModuleCallException">The step or a write has failed.</exception>
    public async Task<bool> RunIfDueAsync(ModuleRun run)
    {
        if (StoreVersionRecord.FindMigration(env.Backend.Store, run.Plugin) is not { } from)
        {
            return false;
        }

        var copies = new StoreCopies(env, run.Plugin.Name);
        var migrated = new StoreVersionRecord(StoreVersionRecord.CurrentFormat, StoreVersionRecord.VersionOf(run.Plugin))
        {
            Copy = await CopyIfNeededAsync(run, copies),
            AcceptsUndo = run.Plugin.Level.Has(LevelRule.UndoneMigrations),
        };

        if (!await TryBeginAsync(run, migrated with { MigratingFrom = from }))
        {
            return true;
        }

        RestoreDroppedKeys(run);
        await CallStepAsync(run, from);
        await StoreAsync(run, migrated with { Digest = migrated.Copy is null ? null : copies.Store.ComputeDigest() });
        return true;
    }

    /// <returns>False if older code has been installed since the run loaded. That code could not start on the converted data.</returns>
    private async Task<bool> TryBeginAsync(ModuleRun run, StoreVersionRecord record)
    {
        var agent = run.Calls!.Agent;
        var hasBegun = false;
        await agent.MigrationLock.RunAsync(BeginAsync, CancellationToken.None);
        return hasBegun;

        async Task BeginAsync()
        {
            var isReplaced = agent.Plugin is { Problem: null } next && next.Folder != run.Plugin.Folder
                && StoreVersionRecord.VersionOf(next) < record.Version && !run.IsDebugged;

            // If the run has exited during the wait for the lock, its successor does not expect another write.
            if (isReplaced || run.Runner.Ended.IsCompleted)
            {
                return;
            }

            var news = $"migrating its stored data from version {record.MigratingFrom} to {record.Version}";
            log.Write(LogLevel.Information, ModuleLog.HostSource, news);
            await StoreAsync(run, record);
            hasBegun = true;
        }
    }

    /// <returns>The upload of the copy; null if there is none.</returns>
    private async Task<string?> CopyIfNeededAsync(ModuleRun run, StoreCopies copies)
    {
        // A repeated step finds partly converted data, so the copy of the first attempt stays.
        var copy = copies.IsMigrationUnfinished ? copies.BeforeMigration : null;
        if (copies.NeedsCopy(run.Plugin))
        {
            await run.Calls!.Changes.WriteAsync(CopyAsync, size: 0, CancellationToken.None);
        }

        return copy?.Upload;

        async Task CopyAsync()
        {
            var data = await copies.Store.ReadAsync(CancellationToken.None);
            var reason = $"before the migration to version {StoreVersionRecord.VersionOf(run.Plugin)}";
            copy = await copies.KeepAsync(data, reason, change: null, CancellationToken.None);
        }
    }

    /// <summary>The run's copy of the store still has the values that its constructor wrote.</summary>
    private void RestoreDroppedKeys(ModuleRun run)
    {
        var stored = run.Calls!.Changes.DroppedKeys.Keys.Select(
            key => KeyValuePair.Create(key, env.Backend.Store.GetValueOrDefault(StoreKey.Of(run.Plugin.Name, key))));
        PairChanges.Send(run.Runner, PairChanges.Store, stored);
    }

    private Task StoreAsync(ModuleRun run, StoreVersionRecord record) => run.Calls!.Changes.WriteAsync(
        () => StoreVersionRecord.Records.PutAsync(env.Backend, run.Plugin.Name, record, CancellationToken.None),
        size: 0,
        CancellationToken.None);

    /// <summary>A large store needs many writes, so the timeout limits only the time in which the step stores nothing.</summary>
    private async Task CallStepAsync(ModuleRun run, int from)
    {
        var timeout = run.IsDebugged ? Timeout.InfiniteTimeSpan : run.Plugin.Limits.StartTimeout;
        var calls = run.Calls!;
        var writes = calls.Changes.Writes;
        Task step = run.Runner.Begin("migrate_store", writer => writer.WriteNumber("from_version", from)).Reply;
        while (true)
        {
            await step.WaitAsync(timeout, env.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (step.IsCompleted)
            {
                await step;
                return;
            }

            if (calls.Changes.Writes == writes && calls.Agent.Writes.WhenDone.IsCompleted)
            {
                await run.LogStacksBeforeKillAsync("the migration of its stored data timed out");
                throw new ModuleCallException(
                    -Commands.Errno.TimedOut,
                    $"it did not finish within {timeout.TotalSeconds:0.#} s (limits.start_timeout_s), and stored nothing in that time");
            }

            writes = calls.Changes.Writes;
        }
    }
}
