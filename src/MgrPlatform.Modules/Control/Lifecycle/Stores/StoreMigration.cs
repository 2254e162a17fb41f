using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// Copies a module's store, and then runs its migration step between two writes of its record, so that an interrupted step is run again.
/// </summary>
internal sealed class StoreMigration(HostEnvironment env, ModuleLog log)
{
    /// <summary>How the reason of a run that has failed in its migration begins.</summary>
    public const string Failed = "the migration of its stored data failed";

    /// <returns>Whether a migration was due, so that the module has to be loaded again.</returns>
    /// <exception cref="ModuleCallException">The step or a write has failed.</exception>
    public async Task<bool> RunIfDueAsync(ModuleRun run)
    {
        if (StoreVersionRecord.FindMigration(env.Backend.Store, run.Plugin) is not { } from)
        {
            return false;
        }

        // A repeated step finds partly converted data, so the copy of the first attempt stays, and so does a refusal to be undone.
        var data = new StoredData(env.Backend.Store, run.Plugin.Name);
        var copy = data.IsMigrationUnfinished ? data.BeforeMigration : null;
        var acceptsUndo = copy is null || data.Record.Value!.AcceptsUndo;
        var version = StoreVersionRecord.VersionOf(run.Plugin);
        if (data.NeedsCopy(run.Plugin))
        {
            await WriteAsync(run, async () => copy = await CopyAsync(run.Plugin.Name, $"before the migration to version {version}"));
        }

        var migrated = new StoreVersionRecord(StoreVersionRecord.CurrentFormat, version) { Copy = copy?.Upload, AcceptsUndo = acceptsUndo };
        log.Write(LogLevel.Information, ModuleLog.HostSource, $"migrating its stored data from version {from} to {version}");
        await StoreAsync(run, migrated with { MigratingFrom = from });
        await CallStepAsync(run, from);
        var digest = copy is null ? null : new StoredData(env.Backend.Store, run.Plugin.Name).ComputeDigest();
        await StoreAsync(run, migrated with { Digest = digest });
        return true;
    }

    private static Task WriteAsync(ModuleRun run, Func<Task> write) => run.Calls!.Changes.WriteAsync(write, CancellationToken.None);

    private async Task<StoreCopy> CopyAsync(string module, string reason)
    {
        var copies = new StoreCopies(env, module);
        var copy = await copies.UploadAsync(await copies.Store.ReadAsync(CancellationToken.None), reason, CancellationToken.None);
        await copies.UpdateAsync(copies.Record.With(copy), CancellationToken.None);
        return copy;
    }

    private Task StoreAsync(ModuleRun run, StoreVersionRecord record) =>
        WriteAsync(run, () => StoreVersionRecord.Records.PutAsync(env.Backend, run.Plugin.Name, record, CancellationToken.None));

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
                calls.Agent.Account.RestartsBeforeMigration = calls.Agent.Snapshot.Restarts;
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
