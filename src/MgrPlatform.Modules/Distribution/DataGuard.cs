using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Dispatch;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Distribution;

/// <summary>
/// A command decides what happens to a module's data some time before it commits the package, and the module's code keeps running
/// meanwhile. These methods check the decision again, and keep it true until the commit. The caller holds the module's lock.
/// </summary>
internal sealed class DataGuard(HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins)
{
    /// <summary>A module that fails at every start may just have been restarted.</summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>For a package that is to start on the present data.</summary>
    /// <exception cref="CommandException">A migration has made the data too new for it.</exception>
    public Task CommitIfReadableAsync(Plugin plugin, bool isForced, Func<Task> commit, CancellationToken cancellationToken)
    {
        return modules.Find(plugin.Name)?.MigrationLock.RunAsync(CheckAndCommitAsync, cancellationToken) ?? commit();

        async Task CheckAndCommitAsync()
        {
            var data = StoreChange.Of(env.Backend.Store, plugin);
            if (data.FindRefusal(isForced) is { } refusal)
            {
                // The usual advice is --force. A repeated command finds the migration's copy, which is the better way back.
                var message = $"{data.Conflict}, because a migration has just begun; nothing was changed, so repeat the command";
                throw data.IsDowngrade ? new CommandException(refusal.Errno, message) : refusal;
            }

            await commit();
            plugins.Apply(); // A migration that waits for the lock must see the committed code.
        }
    }

    /// <summary>For a package that restores the copy from before a migration, although no operator has asked for that.</summary>
    /// <returns>False if the module has stored something since its migration, or still has a run that could.</returns>
    public async Task<bool> TryCommitIfLosslessAsync(string module, Func<Task> commit, CancellationToken cancellationToken)
    {
        var copies = new StoreCopies(env, module);
        var agent = modules.Find(module);
        var writes = agent?.Writes ?? new PendingWrites();
        var isLossless = false;
        await writes.DecideAsync(CheckAndCommitAsync, cancellationToken);
        return isLossless;

        async Task CheckAndCommitAsync()
        {
            var end = env.Clock() + ExitTimeout;
            do
            {
                await Task.Delay(PollInterval, env.Time, cancellationToken);
            }
            while (!copies.IsMigrationUnfinished && MayWrite() && env.Clock() < end);

            isLossless = copies.IsMigrationUnfinished || (!MayWrite() && copies.IsUnchangedSinceMigration());
            if (isLossless)
            {
                await commit();
            }
        }

        bool MayWrite() =>
            agent?.Runs.Loaded.Any(static run => run.Phase is > RunPhase.Fencing and not (RunPhase.Superseded or RunPhase.Killed)) == true;
    }
}
