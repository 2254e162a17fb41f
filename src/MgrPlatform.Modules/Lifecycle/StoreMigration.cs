using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Runs a module's migration step between two writes of its record, so that an interrupted step is run again.</summary>
internal sealed class StoreMigration(HostEnvironment env, ModuleLog log)
{
    /// <returns>Whether the module's step has run.</returns>
    /// <exception cref="ModuleCallException">The step or a write has failed.</exception>
    public async Task<bool> RunIfDueAsync(ModuleRun run)
    {
        if (StoreVersionRecord.FindMigration(env.Backend.Store, run.Plugin) is not { } from)
        {
            return false;
        }

        var migrated = new StoreVersionRecord(StoreVersionRecord.CurrentFormat, StoreVersionRecord.VersionOf(run.Plugin));
        log.Write(LogLevel.Information, ModuleLog.HostSource, $"migrating its stored data from version {from} to {migrated.Version}");
        await StoreAsync(run, migrated with { MigratingFrom = from });
        RestoreDroppedKeys(run);
        await CallStepAsync(run, from);
        await StoreAsync(run, migrated);
        return true;
    }

    /// <summary>The run's copy of the store still has the values that its constructor wrote.</summary>
    private void RestoreDroppedKeys(ModuleRun run)
    {
        var stored = run.Calls!.DroppedKeys.Keys.Select(
            key => KeyValuePair.Create(key, env.Backend.Store.GetValueOrDefault(StoreKey.Of(run.Plugin.Name, key))));
        PairChanges.Send(run.Runner, PairChanges.Store, stored);
    }

    private Task StoreAsync(ModuleRun run, StoreVersionRecord record) => run.Calls!.Changes.WriteAsync(
        () => StoreVersionRecord.Records.PutAsync(env.Backend, run.Plugin.Name, record, CancellationToken.None),
        size: 0,
        CancellationToken.None);

    private async Task CallStepAsync(ModuleRun run, int from)
    {
        var timeout = run.IsDebugged ? Timeout.InfiniteTimeSpan : run.Plugin.Limits.StartTimeout;
        try
        {
            await run.Runner.Begin("migrate_store", writer => writer.WriteNumber("from_version", from)).Reply.WaitAsync(timeout, env.Time);
        }
        catch (TimeoutException)
        {
            await run.LogStacksBeforeKillAsync("the migration of its stored data timed out");
            throw new ModuleCallException(
                -Commands.Errno.TimedOut, $"it did not finish within {timeout.TotalSeconds:0.#} s (limits.start_timeout_s)");
        }
    }
}
