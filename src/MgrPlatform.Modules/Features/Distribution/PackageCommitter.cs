using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Packages;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Commits a change of a module's package, and loads the committed code. The caller holds the module's lock.</summary>
/// <remarks>Newer code can migrate or write at any time, so it is stopped before a change to older code is decided.</remarks>
internal sealed partial class PackageCommitter(
    HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins, ModuleModes modes, PackageStore store, PackageMirror mirror,
    ChangePlanner planner, PackageLocks locks, PackageTrust trust)
{
    /// <summary>Commits the new record and reloads the module. If the new code does not load, the old record is restored.</summary>
    public async Task<CommitResult> ChangeAsync(PackageChange change, Installation? old, CancellationToken cancellationToken)
    {
        var (module, wanted) = (change.Code.Name, change.Wanted!.Current);
        var agent = modules.Find(module);
        if (old?.Current.Sha256 != wanted.Sha256)
        {
            agent?.Runs.Failures.Clear(); // This package may have failed in an earlier attempt.
            agent?.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"changing to version {wanted.Version}");
        }

        var wasRunning = agent?.Current?.Plugin;
        var oldOptions = await planner.ReadValuesAsync(module, change.Options, cancellationToken);
        CommitResult result;
        try
        {
            result = await CommitAsync(change, cancellationToken);
        }
        catch (CommandException error) when (error.Errno is Errno.PermissionDenied or Errno.Busy)
        {
            await SweepAsync(() => [wanted], cancellationToken); // Its key has lost the cluster's trust since the upload.
            throw;
        }

        // Old code that runs is better than new code that does not, on the next manager too. It may have been stopped for the load.
        // A restore is not undone: the newer code would migrate the restored data, and its own data would be only a copy.
        var hasFailed = agent?.State is ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported;
        var working = modules.Find(module)?.Current?.Plugin ?? (hasFailed ? wasRunning : null);
        var data = result.Data;
        if (result.LoadProblem is not null && data.Restored is null && working is not null && working.Folder != change.Code.Folder)
        {
            if (data.DowngradedVersion is not null)
            {
                // The older code never ran, so the restored code must not migrate the data a second time.
                await StoreVersionRecord.Records.PutAsync(env.Backend, module, data.Data.Record.Value, cancellationToken);
            }

            var undo = new PackageChange(working, old, new DataPolicy(DataPolicy.Kind.Return), oldOptions);
            result = result with { IsReverted = !(await CommitAsync(undo, cancellationToken)).IsRejected };
        }

        await SweepAsync(() => [.. old?.Packages ?? [], wanted], cancellationToken);
        return result;
    }

    /// <summary>Like <see cref="ChangeAsync"/>, but the mode is stored first, so that no manager ever lets the new code act.</summary>
    public async Task<CommitResult> ChangeObservedAsync(PackageChange change, Installation? old, CancellationToken cancellationToken)
    {
        var wasObserved = modes.IsObserved(change.Code.Name);
        CommitResult result;
        try
        {
            await modes.ObserveAsync(change.Code, cancellationToken);
            result = await ChangeAsync(change, old, cancellationToken);
        }
        catch (CommandException) when (!wasObserved)
        {
            await RestoreActModeAsync(change, cancellationToken);
            throw;
        }

        if (result.IsRejected && !wasObserved)
        {
            await RestoreActModeAsync(change, cancellationToken);
        }

        return result;
    }

    /// <summary>Suspends newer code, decides about the data, commits, and loads the committed code.</summary>
    public async Task<CommitResult> CommitAsync(PackageChange change, CancellationToken cancellationToken)
    {
        var module = change.Code.Name;
        DataPlan data;
        Task<string?> load;
        using (await SuspendNewerCodeAsync(change, cancellationToken))
        {
            data = await planner.DecideAsync(change.Code, change.Policy, cancellationToken);
            if (data.Refusal is not null)
            {
                return new CommitResult(data);
            }

            await StoreAsync(change, data, cancellationToken);

            // The request for the load precedes the resumption, so that the replaced code gets no further run.
            load = data.DowngradedVersion is null
                ? plugins.FollowPackagesAsync(module, cancellationToken)
                : plugins.ReloadAsync(module, cancellationToken);
        }

        return new CommitResult(data, await load);
    }

    /// <summary>Completes a forced command that was interrupted after it had changed the package, but not yet the data's version.</summary>
    public async Task<bool> TryFinishDowngradeAsync(Plugin plugin, Installation? installed, CancellationToken cancellationToken)
    {
        var change = new PackageChange(plugin, installed, new DataPolicy(DataPolicy.Kind.Return, IsForced: true));
        return (await planner.DecideAsync(plugin, change.Policy, cancellationToken)).IsDowngrade
            && (await CommitAsync(change, cancellationToken)).Data.IsDowngrade;
    }

    /// <summary>Removes a package whose place no usable plugin directory takes.</summary>
    /// <param name="uncovered">An invalid plugin directory with the module's name, if there is one.</param>
    public async Task RemoveAsync(string module, Plugin? uncovered, CancellationToken cancellationToken)
    {
        await planner.CommitAsync(module, installation: null, planner.Plan(module, options: null), cancellationToken);
        await plugins.FollowPackagesAsync(module, cancellationToken);
        if (uncovered is not null)
        {
            await StopRemovedCodeAsync(module, uncovered, cancellationToken);
        }
    }

    /// <summary>Removes a package, and loads the plugin directory that it has covered.</summary>
    public async Task<CommitResult> ReturnToDirectoryAsync(Plugin uncovered, bool isForced, CancellationToken cancellationToken)
    {
        var change = new PackageChange(uncovered, Wanted: null, new DataPolicy(DataPolicy.Kind.Return, isForced));
        var data = await planner.DecideAsync(uncovered, change.Policy, cancellationToken);
        var result = data.Refusal is null ? await CommitAsync(change, cancellationToken) : new CommitResult(data);
        if (result.LoadProblem is not null)
        {
            await StopRemovedCodeAsync(uncovered.Name, uncovered, cancellationToken);
        }

        return result;
    }

    /// <summary>Deletes these packages from the monitors, unless a record still refers to them.</summary>
    public async Task SweepAsync(Func<IEnumerable<StoredPackage>> packages, CancellationToken cancellationToken)
    {
        try
        {
            await store.SweepAsync(packages(), locks.WatchOtherModules(), cancellationToken);
        }
        catch (CommandException error)
        {
            NotSwept(env.Logger, error.Message); // The change is made all the same.
        }
    }

    /// <summary>A plugin directory of that name may still be running, and must not stay in observe mode.</summary>
    private async Task RestoreActModeAsync(PackageChange change, CancellationToken cancellationToken)
    {
        var (module, wanted) = (change.Code.Name, change.Wanted!.Current);
        if ((await store.ReadAsync(cancellationToken)).Find(module)?.Current.Sha256 != wanted.Sha256)
        {
            await modes.ActAsync(module, cancellationToken);
            await SweepAsync(() => [wanted], cancellationToken);
        }
    }

    /// <summary>After a failed reload the old code normally keeps running, but this code is no longer installed.</summary>
    private async Task StopRemovedCodeAsync(string module, Plugin uncovered, CancellationToken cancellationToken)
    {
        if (modules.Find(module)?.Current is { } run && run.Plugin.Folder != uncovered.Folder)
        {
            (await planner.SuspendAsync(module, new ModuleInput.Suspend(), cancellationToken)).Dispose();
        }
    }

    /// <returns>Null for an ordinary upgrade, whose old code can make the data no newer than the new code reads.</returns>
    private async Task<IDisposable?> SuspendNewerCodeAsync(PackageChange change, CancellationToken cancellationToken)
    {
        var (module, version) = (change.Code.Name, StoreVersionRecord.VersionOf(change.Code));
        bool IsNewer(Plugin? code) => code is not null && StoreVersionRecord.VersionOf(code) > version;
        var isDataNewer = new StoredData(env.Backend.Store, module).Version > version;
        if (modules.Find(module) is not { } agent
            || !(isDataNewer || IsNewer(agent.Plugin) || agent.Runs.Loaded.Any(run => IsNewer(run.Plugin))))
        {
            return null;
        }

        // If the newer code has failed to load, the older code still runs. A forced change gets wholly converted data, if it can.
        var kept = !isDataNewer && agent.Current is { IsOpen: true } current && !IsNewer(current.Plugin) ? current : null;
        var request = new ModuleInput.Suspend(kept?.Number, FinishesMigration: change.Policy is { IsForced: true, Restores: false });
        return await planner.SuspendAsync(module, request, cancellationToken);
    }

    private async Task StoreAsync(PackageChange change, DataPlan data, CancellationToken cancellationToken)
    {
        var module = change.Code.Name;
        var isCommand = change.Policy.Source == DataPolicy.Kind.Command;
        if (isCommand && data.To > data.From)
        {
            // An earlier command's waiver must not apply.
            await new StoreCopies(env, module).WaiveAsync(data.SkipsCopy ? data.To : null, cancellationToken);
        }

        // Once 'trust rm' has returned, no package that relies on that key is committed.
        using (isCommand ? await locks.Trust.EnterAsync(cancellationToken) : null)
        {
            if (isCommand)
            {
                trust.Admit(await store.ReadAsync(cancellationToken), change.Wanted!.Current.Sha256);
                mirror.MarkAvailable(module, change.Wanted.Current.Sha256);
            }

            await planner.CommitAsync(module, change.RecordFor(data), planner.Plan(module, change.Options, data), cancellationToken);
        }

        // The package is committed first. In the other order, a failover in between would let the newer code migrate again.
        if (data.DowngradedVersion is { } downgraded)
        {
            await StoreVersionRecord.Records.PutAsync(env.Backend, module, downgraded, cancellationToken);
            var news = $"--force lowered the version of the stored data from {data.From} to {data.To}, without converting the data";
            modules.Find(module)?.Log.Write(LogLevel.Warning, ModuleLog.HostSource, news);
            env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "warning", $"Module {module}: {news}"));
        }
    }

    [LoggerMessage(
        EventId = 4042, Level = LogLevel.Warning, Message = "Cannot delete unused packages from the monitors: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);
}
