using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Dispatch;
using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Routes;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Distribution;

/// <summary>The steps that change a module's installed package. The caller holds the module's lock.</summary>
/// <remarks>Newer code can migrate or write at any time, so it is stopped before a change to older code is decided.</remarks>
internal sealed partial class PackageChanges(
    HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins, ModuleCommandTable commands, AgentFactory agents,
    ModuleModes modes, PackageStore store, PackageCache cache, PackageMirror mirror, ChangePlanner planner, ModuleArrival arrival,
    PackageOptions options, VersionWatch versions, PackageLocks locks, RouteLocator routes, PackageTrust trust)
{
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Whether a package has the same files as the installed one. Releases of mgrp add different fields to a manifest.</summary>
    public bool IsRepack(PackageContents contents, string sha256, StoredPackage installed)
    {
        if (contents.Version != installed.Version || !cache.Has(installed.Sha256, contents.Name))
        {
            return false;
        }

        var present = cache.PluginOf(contents.Name, installed.Sha256);
        using var package = PackageReader.Open(cache.ArchiveOf(installed.Sha256));
        return present.Problem is null && contents.HasSameCode(package.Contents)
            && PackedManifest.AreAlike(present, cache.PluginOf(contents.Name, sha256));
    }

    /// <summary>Call it before the module's code is replaced or its data is exported, because only that code may show the form.</summary>
    public async Task RecordJsonFormAsync(string module, CancellationToken cancellationToken)
    {
        if (JsonFormRecord.Records.Find(env.Backend.Store, module).Exists)
        {
            return;
        }

        // The releases that recorded no form recorded no store version either.
        var code = modules.Find(module)?.Plugin;
        if (PackageRecords.Installations.Find(env.Backend.Store, module).Value?.Current is { StoreVersion: null } package)
        {
            await TryFetchAsync(module, package, cancellationToken);
            code = cache.PluginOf(module, package.Sha256);
        }

        if (JsonFormRecord.FindMissing(code, isRunning: false, env.Backend.Store) is { } form)
        {
            await JsonFormRecord.Records.PutAsync(env.Backend, module, form, cancellationToken);
        }
    }

    /// <summary>A manager that has just become active may not have the installed package yet.</summary>
    public async Task TryFetchAsync(string module, StoredPackage installed, CancellationToken cancellationToken)
    {
        if (Directory.Exists(cache.FolderOf(installed.Sha256, module)))
        {
            return;
        }

        try
        {
            await cache.EnsureAsync(module, installed, store, cancellationToken);
        }
        catch (CommandException)
        {
            // An upgrade or a removal is the remedy for a package that is lost or cannot run here.
        }
    }

    /// <summary>Finds what would refuse the package before the module is stopped for it, and loads it once without starting it.</summary>
    public async Task<LoadResult> TryAsync(
        Plugin plugin, DataOrder order, Dictionary<string, string?> newOptions, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        var data = await planner.DecideAsync(plugin, order, cancellationToken);
        await using var trial = data.Refusal is { } refusal ? throw refusal : agents.Create(module, plugin);
        trial.TrialChange = planner.Plan(module, newOptions, data);
        if (data.Restored is { } copy)
        {
            // This also proves that the copy is whole, before the module is stopped for it.
            var values = (await new StoreCopies(env, module).LoadAsync(copy, cancellationToken)).Values;
            trial.TrialStore = KeySnapshot.Of(
                values.Select(pair => KeyValuePair.Create(StoreKey.Of(module, pair.Key), Encoding.UTF8.GetString(pair.Value))));
        }

        var result = await LoadResult.LoadAsync(trial, commands, cancellationToken);
        if (result.Problem is { } problem)
        {
            var reason = problem.Replace(plugin.Folder, module, StringComparison.Ordinal);
            throw NotLoaded(module, plugin.Version, "nothing was changed", reason);
        }

        // Nothing is taken away if the module's code is lost, or is this code. A package that has just arrived is not scanned yet.
        var installed = PackageRecords.Installations.Find(env.Backend.Store, module).Value?.Current;
        var replaced = installed is not null && cache.Has(installed.Sha256, module)
            ? cache.FolderOf(installed.Sha256, module)
            : modules.Find(module)?.Plugin?.Folder;
        var replacesCode = replaced is not null && replaced != plugin.Folder;
        if (replacesCode && UnfinishedJobs.MissingFrom(trial.Declarations, env.Backend, module) is [var first, ..] missing)
        {
            throw new CommandException(
                Errno.Busy,
                $"{module} {plugin.Version} has no code for {UnfinishedJobs.Describe(missing)}, so nothing was changed; "
                    + $"wait for the end, or run 'ceph module job cancel {module} {ShellWords.Quote(first.Id)}'");
        }

        return result;
    }

    /// <summary>Commits the new record and reloads the module. If the new code does not load, the old record is restored.</summary>
    public async Task<DataPlan> ChangeAsync(PackageChange change, Installation? old, CancellationToken cancellationToken)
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
        DataPlan data;
        string? problem;
        try
        {
            (data, problem) = await CommitAsync(change, cancellationToken);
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
        var refusal = data.Refusal;
        if (problem is not null && data.Restored is null && working is not null && working.Folder != change.Code.Folder)
        {
            if (data.Lowered is not null)
            {
                // The older code never ran, so the restored code must not migrate the data a second time.
                await StoreVersionRecord.Records.PutAsync(env.Backend, module, data.Data.Record.Value, cancellationToken);
            }

            var undo = new PackageChange(working, old, new DataOrder(DataOrder.Kind.Return), oldOptions);
            refusal = (await CommitAsync(undo, cancellationToken)).Data.Refusal is null
                ? NotLoaded(module, wanted.Version, "the previous version was restored and reloaded", problem)
                : null;
        }

        await SweepAsync(() => [.. old?.Packages ?? [], wanted], cancellationToken);
        return refusal is null ? data : throw refusal;
    }

    /// <summary>Like <see cref="ChangeAsync"/>, but the mode is stored first, so that no manager ever lets the new code act.</summary>
    public async Task<DataPlan> ChangeObservedAsync(PackageChange change, Installation? old, CancellationToken cancellationToken)
    {
        var module = change.Code.Name;
        var wasObserved = modes.IsObserved(module);
        try
        {
            await modes.ObserveAsync(change.Code, cancellationToken);
            return await ChangeAsync(change, old, cancellationToken);
        }
        catch (CommandException) when (!wasObserved)
        {
            // A plugin folder of that name may still be running, and must not stay in observe mode.
            if ((await store.ReadAsync(cancellationToken)).Find(module)?.Current.Sha256 != change.Wanted!.Current.Sha256)
            {
                await modes.ActAsync(module, cancellationToken);
                await SweepAsync(() => [change.Wanted.Current], cancellationToken);
            }

            throw;
        }
    }

    /// <summary>Suspends newer code, decides about the data, commits, and loads the committed code.</summary>
    /// <returns>The decision, which may be a refusal, and the reason why the committed code does not run.</returns>
    public async Task<(DataPlan Data, string? Problem)> CommitAsync(PackageChange change, CancellationToken cancellationToken)
    {
        var module = change.Code.Name;
        DataPlan data;
        Task<string?> load;
        using (await SuspendNewerCodeAsync(change, cancellationToken))
        {
            data = await planner.DecideAsync(change.Code, change.Order, cancellationToken);
            if (data.Refusal is not null)
            {
                return (data, null);
            }

            await StoreAsync(change, data, cancellationToken);

            // The request for the load precedes the resumption, so that the replaced code gets no further run.
            load = data.Lowered is null
                ? plugins.FollowPackagesAsync(module, cancellationToken)
                : plugins.ReloadAsync(module, cancellationToken);
        }

        return (data, await load);
    }

    /// <summary>Completes a forced command that was interrupted after it had changed the package, but not yet the data's version.</summary>
    public async Task<bool> TryFinishDowngradeAsync(Plugin plugin, Installation? installed, CancellationToken cancellationToken)
    {
        var change = new PackageChange(plugin, installed, new DataOrder(DataOrder.Kind.Return, IsForced: true));
        return (await planner.DecideAsync(plugin, change.Order, cancellationToken)).IsDowngrade
            && (await CommitAsync(change, cancellationToken)).Data.IsDowngrade;
    }

    /// <param name="uncovered">The plugin directory that takes the package's place, if there is one.</param>
    /// <returns>Why that directory does not load; otherwise null.</returns>
    public async Task<string?> RemoveAsync(string module, Plugin? uncovered, bool isForced, CancellationToken cancellationToken)
    {
        string? problem;
        if (uncovered is { Problem: null })
        {
            var change = new PackageChange(uncovered, Wanted: null, new DataOrder(DataOrder.Kind.Return, isForced));
            var data = await planner.DecideAsync(uncovered, change.Order, cancellationToken);
            (data, problem) = data.Refusal is null ? await CommitAsync(change, cancellationToken) : (data, null);
            if (data.Refusal is { } refusal)
            {
                throw new CommandException(refusal.Errno, refusal.Message + OfferCopy(data));
            }
        }
        else
        {
            await planner.CommitAsync(module, installation: null, planner.Plan(module, options: null), cancellationToken);
            await plugins.FollowPackagesAsync(module, cancellationToken);
            problem = uncovered?.Problem;
        }

        // After a failed reload the old code keeps running, but this code is no longer installed.
        if (problem is not null && modules.Find(module)?.Current is { } run && run.Plugin.Folder != uncovered!.Folder)
        {
            (await planner.SuspendAsync(module, new ModuleInput.Suspend(), cancellationToken)).Dispose();
        }

        return problem;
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

    /// <summary>Waits for an enabled module to work, and returns the end of a message about it.</summary>
    /// <param name="isCaller">The module itself has sent the command, so its next run cannot start before the reply.</param>
    /// <returns>That text, and whether the module was seen to fail.</returns>
    public async Task<(string Text, bool HasFailed)> StateAsync(
        string module, bool isEnabled, bool isCaller, CancellationToken cancellationToken)
    {
        var mode = modes.IsObserved(module) ? " in observe mode" : "";
        if (!isEnabled && !env.Backend.EnabledModules.Contains(module))
        {
            await planner.WaitAsync(module, static _ => true, cancellationToken);
            return (env.Options.Hints.Adapt($"; '{env.EnableCommand(module)}' starts it{mode}"), false);
        }

        if (isCaller)
        {
            return ($" and starts{mode} when this command has finished", false);
        }

        var readiness = await arrival.WaitAsync(module, options.ArrivalTime, ArrivalTimeout, isEnabled, cancellationToken);
        var agent = modules.Find(module);
        var isPartial = agent is not null && LoadResult.OfStart(agent, commands).HasRefusedCommands;
        var running = isPartial ? $"has started{mode}, but it has commands that cannot be called" : $"runs{mode}";
        var reason = agent?.Status().Reason is { Length: > 0 } known ? known : readiness.Explain(module);
        var hasFailed = readiness.HasFailed && (isEnabled || env.Backend.EnabledModules.Contains(module));
        var problem = hasFailed ? "has failed" : "is not running yet";
        var state = readiness.WorksAfter(options.ArrivalTime)
            ? $" and {running}{NoteOnJobsWithoutCode(module)}"
            : $"{mode} but {problem}{ModuleAgent.Because(reason)}; see 'ceph module logs {module}'";
        return (env.Options.Hints.Adapt(state), hasFailed);
    }

    /// <summary>Waits for the module to work, and adds its state to the reply.</summary>
    public async Task<PackageOutcome> ConcludeAsync(
        PackageOutcome outcome, Plugin plugin, bool isEnabled, ClientWatch client, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        var isCaller = client.Entity == $"mgr.{env.Backend.Identity.ManagerId}.{module}";
        var (state, hasFailed) = await StateAsync(module, isEnabled, isCaller, cancellationToken);
        if (DescribeSuccessor(plugin) is { } successor)
        {
            return outcome with { Summary = $"{outcome.Summary}, but another command has since {successor}" };
        }

        var sourceNote = modules.Find(module)?.Availability.SourceNote is { Length: > 0 } note ? $"note: {note}" : "";
        var migration = StoreVersionRecord.Records.Find(env.Backend.Store, module).Value?.MigratingFrom is not null
            && !env.Backend.EnabledModules.Contains(module)
            ? "warning: the migration of the stored data is unfinished, and runs again when the module is enabled"
            : "";
        var failure = hasFailed && outcome.ChangesCode ? $"{module} {plugin.Version} does not work, but it stays installed" : null;
        return outcome with
        {
            Summary = outcome.Summary + state,
            Warnings = [.. outcome.Warnings, .. versions.FindStandbyProblems(module)],
            Note = PackageOutcome.Lines(outcome.Note, migration, sourceNote, routes.NoteOn(module)),
            Failure = isCaller ? null : FindUnfinished(plugin) ?? failure,
        };
    }

    /// <summary>A removal has no <c>--restore-data</c>, so the operator must import the copy.</summary>
    private string OfferCopy(DataPlan data)
    {
        if (data.Fitting is not { } copy)
        {
            return "";
        }

        var export = $"ceph module export {data.Code.Name} --copy {data.Data.NumberOf(copy)}";
        return env.Options.Hints.Adapt(
            $". To run it on its own data ({copy.Describe()}), save that with '{export} -o FILE', disable the module, "
                + "remove it with --force, import the file, and enable it");
    }

    /// <summary>The wait for a module holds no lock, so its result can be about other code. Null if this package is installed.</summary>
    private string? DescribeSuccessor(Plugin plugin) => PackageRecords.Installations.Find(env.Backend.Store, plugin.Name) switch
    {
        _ when plugin.Folder != cache.FolderOf(Installation.ChecksumOf(plugin.Folder), plugin.Name) => null, // It is a plugin directory.
        { Exists: false } => "removed the package",
        { Value.Current: { } current } when cache.FolderOf(current.Sha256, plugin.Name) != plugin.Folder => $"changed to {current.Version}",
        _ => null,
    };

    private string? FindUnfinished(Plugin plugin)
    {
        if (PendingChange.Find(env.Backend.Store, plugin.Name) is { Data: not null })
        {
            return "the stored data has not been restored yet; the manager keeps trying, and 'ceph health detail' shows any obstacle";
        }

        var version = StoreVersionRecord.VersionOf(plugin);
        return StoreVersionRecord.FindMigration(env.Backend.Store, plugin) is not null && env.Backend.EnabledModules.Contains(plugin.Name)
            ? $"the migration of the stored data to version {version} has not finished; it runs again if the module restarts"
            : null;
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
        var request = new ModuleInput.Suspend(kept?.Number, FinishesMigration: change.Order is { IsForced: true, Restores: false });
        return await planner.SuspendAsync(module, request, cancellationToken);
    }

    private async Task StoreAsync(PackageChange change, DataPlan data, CancellationToken cancellationToken)
    {
        var module = change.Code.Name;
        var isCommand = change.Order.Source == DataOrder.Kind.Command;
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
                mirror.Have(module, change.Wanted.Current.Sha256);
            }

            await planner.CommitAsync(module, change.RecordFor(data), planner.Plan(module, change.Options, data), cancellationToken);
        }

        // The package is committed first. In the other order, a failover in between would let the newer code migrate again.
        if (data.Lowered is { } lowered)
        {
            await StoreVersionRecord.Records.PutAsync(env.Backend, module, lowered, cancellationToken);
            var news = $"--force lowered the version of the stored data from {data.From} to {data.To}, without converting the data";
            modules.Find(module)?.Log.Write(LogLevel.Warning, ModuleLog.HostSource, news);
            env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "warning", $"Module {module}: {news}"));
        }
    }

    /// <summary>A job can start after the trial load, and it never prevents an automatic rollback.</summary>
    private string NoteOnJobsWithoutCode(string module) =>
        modules.Find(module)?.Current is { } run && UnfinishedJobs.MissingFrom(run.Declarations, env.Backend, module) is [_, ..] missing
            ? $", but it has no code for {UnfinishedJobs.Describe(missing)}; see 'ceph module job ls {module}'"
            : "";

    private CommandException NotLoaded(string module, string version, string effect, string problem) => new(
        Errno.Invalid, $"{module} {version} does not load on mgr.{env.Backend.Identity.ManagerId}, so {effect}: {problem}");

    [LoggerMessage(
        EventId = 4042, Level = LogLevel.Warning, Message = "Cannot delete unused packages from the monitors: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);
}
