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
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Distribution;

/// <summary>The steps that change a module's installed package. The caller holds the module's lock.</summary>
internal sealed partial class PackageChanges(
    HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins, ModuleCommandTable commands, AgentFactory agents,
    ModuleModes modes, PackageStore store, PackageCache cache, PackageMirror mirror, ChangePlanner planner, ModuleArrival arrival,
    PackageOptions options, VersionWatch versions)
{
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly DataGuard _guard = new(env, modules, plugins);

    public PackageLocks Locks { get; } = new();

    /// <inheritdoc cref="PackageRecords.Admit"/>
    public string Admit(PackageRecords records, string sha256)
    {
        using var package = PackageReader.Open(cache.ArchiveOf(sha256));
        return records.Admit(package);
    }

    /// <param name="sha256">A package in the cache.</param>
    public Plugin PluginOf(string module, string sha256) => PluginCatalog.Read(cache.FolderOf(sha256, module));

    /// <summary>The package with the level that it was installed with.</summary>
    public Plugin PluginOf(string module, StoredPackage package) => PluginOf(module, package.Sha256).Keeping(package.Level);

    /// <summary>The level of the module's present code, or else of the code that last ran; null if there is none.</summary>
    public string? FindLevel(string module, Installation? installed) =>
        installed is not null && PluginOf(module, installed.Current) is { Problem: null } package
            ? package.Level.Name
            : installed?.Current.Level ?? KeptLevel.Find(module, modules.Find(module)?.Loaded, env.Backend.Store)
                ?? (modules.Find(module)?.Plugin is { Problem: null } directory ? directory.Level.Name : null);

    /// <summary>Whether a package has the same files and level as the installed one. Releases of mgrp record a level differently.</summary>
    public bool IsRepack(PackageContents contents, string sha256, StoredPackage installed)
    {
        if (contents.Version != installed.Version || !cache.Has(installed.Sha256, contents.Name))
        {
            return false;
        }

        var present = PluginOf(contents.Name, installed);
        using var package = PackageReader.Open(cache.ArchiveOf(installed.Sha256));
        return present.Problem is null && contents.HasSameCode(package.Contents)
            && PackedManifest.AreAlike(present, PluginOf(contents.Name, sha256).Keeping(present.Level.Name));
    }

    /// <summary>Loads the package once, without starting it, and checks that it has the code of the module's unfinished jobs.</summary>
    public async Task<LoadResult> TryAsync(Plugin plugin, PackageExtras extras, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        await using var trial = agents.Create(module, plugin);
        trial.TrialChange = planner.Plan(module, package: null, extras);
        if (extras.Data is { } copy)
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

    /// <summary>Commits the new record and reloads the module. If the old code keeps running, the old record is restored.</summary>
    public async Task ChangeAsync(
        string module, Installation? old, Installation wanted, PackageExtras extras, DataOrder order, CancellationToken cancellationToken)
    {
        var agent = modules.Find(module);
        if (old?.Current.Sha256 != wanted.Current.Sha256)
        {
            agent?.Runs.Failures.Clear(); // This package may have failed in an earlier attempt.
            agent?.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"changing to version {wanted.Current.Version}");
        }

        var replaced = agent?.Plugin;
        var wasRunning = agent?.Current?.Plugin;
        var undo = new Undo(old, planner.ReadValues(module, extras.Options));
        await CommitIfAllowedAsync(module, wanted, extras, order, cancellationToken);
        if (extras.Data is not null)
        {
            // This is not undone: the newer code would migrate the restored data, and its own data would be only a copy.
            await plugins.FollowPackagesAsync(module, cancellationToken);
            await SweepAsync(() => old?.Packages ?? [], cancellationToken);
            return;
        }

        var plugin = PluginOf(module, wanted.Current.Sha256);
        var data = await CheckDataOrRestoreAsync(plugin, replaced, undo, order.IsForced, cancellationToken);
        var problem = await LoadAsync(data, cancellationToken);

        // Old code that runs is better than new code that does not, on the next manager too. A migration begins only after
        // the new code has loaded, so this never restores old code on newer data.
        // A constructor that changes the cluster has the old code stopped before it can fail.
        var hasFailed = agent?.State is ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported;
        var working = modules.Find(module)?.Current?.Plugin ?? (hasFailed ? wasRunning : null);
        var isRefused = problem is not null && working is not null && working.Folder != cache.FolderOf(wanted.Current.Sha256, module);
        if (isRefused)
        {
            if (data.IsDowngrade)
            {
                // The older code never ran, so the restored code must not migrate the data a second time.
                await StoreVersionRecord.Records.PutAsync(env.Backend, module, data.Record.Value, cancellationToken);
            }

            await RestoreAsync(module, old, new PackageExtras(undo.Options), cancellationToken);
        }

        await SweepAsync(() => [.. old?.Packages ?? [], wanted.Current], cancellationToken);
        if (isRefused)
        {
            throw NotLoaded(module, wanted.Current.Version, "the previous version was restored and reloaded", problem!);
        }
    }

    /// <summary>Like <see cref="ChangeAsync"/>, but the mode is stored first, so that no manager ever lets the new code act.</summary>
    public async Task ChangeObservedAsync(
        string module, Installation? old, Installation wanted, PackageExtras extras, DataOrder order, CancellationToken cancellationToken)
    {
        var wasObserved = modes.IsObserved(module);
        try
        {
            await modes.ObserveAsync(PluginOf(module, wanted.Current.Sha256), cancellationToken);
            await ChangeAsync(module, old, wanted, extras, order, cancellationToken);
        }
        catch (CommandException) when (!wasObserved)
        {
            // A plugin folder of that name may still be running, and must not stay in observe mode.
            if ((await store.ReadAsync(cancellationToken)).Find(module)?.Current.Sha256 != wanted.Current.Sha256)
            {
                await modes.ActAsync(module, cancellationToken);
                await SweepAsync(() => [wanted.Current], cancellationToken);
            }

            throw;
        }
    }

    /// <summary>Commits a record that was in force before, or none, without checks, and reloads the module.</summary>
    public async Task RestoreAsync(string module, Installation? installation, PackageExtras extras, CancellationToken cancellationToken)
    {
        await planner.CommitAsync(module, installation, extras, cancellationToken);
        await plugins.FollowPackagesAsync(module, cancellationToken);
    }

    /// <summary>Like <see cref="RestoreAsync"/> with the copy from before a migration, unless that would lose a write.</summary>
    /// <returns>False if the module has stored something since its migration, or still has a run that could.</returns>
    public async Task<bool> TryRestoreCopyAsync(
        string module, Installation installation, PackageExtras extras, CancellationToken cancellationToken)
    {
        var isLossless = await _guard.TryCommitIfLosslessAsync(
            module, () => planner.CommitAsync(module, installation, extras, cancellationToken), cancellationToken);
        if (isLossless)
        {
            await plugins.FollowPackagesAsync(module, cancellationToken);
        }

        return isLossless;
    }

    /// <summary>Like <see cref="RestoreAsync"/>, for a record whose code may be older than the stored data.</summary>
    /// <param name="plugin">The code that runs once <paramref name="wanted"/> is committed.</param>
    /// <exception cref="CommandException">The data is newer, and <paramref name="old"/> stays in force.</exception>
    public async Task ReturnToAsync(
        Plugin plugin, Installation? old, Installation? wanted, PackageExtras extras, bool isForced, CancellationToken cancellationToken)
    {
        var data = await StoreChange.ReadAsync(env.Backend, plugin, cancellationToken);
        if (data.FindRefusal(isForced) is { } refusal)
        {
            throw new CommandException(refusal.Errno, refusal.Message + (wanted is null && data.IsDowngrade ? OfferCopy(plugin) : ""));
        }

        var replaced = modules.Find(plugin.Name)?.Plugin;
        var undo = new Undo(old, planner.ReadValues(plugin.Name, extras.Options));
        await _guard.CommitIfReadableAsync(
            plugin, isForced, () => planner.CommitAsync(plugin.Name, wanted, extras, cancellationToken), cancellationToken);
        await LoadAsync(await CheckDataOrRestoreAsync(plugin, replaced, undo, isForced, cancellationToken), cancellationToken);
    }

    /// <summary>Deletes these packages from the monitors, unless a record still refers to them.</summary>
    public async Task SweepAsync(Func<IEnumerable<StoredPackage>> packages, CancellationToken cancellationToken)
    {
        try
        {
            await store.SweepAsync(packages(), Locks.WatchOtherModules(), cancellationToken);
        }
        catch (CommandException error)
        {
            NotSwept(env.Logger, error.Message); // The change is made all the same.
        }
    }

    /// <summary>Waits for an enabled module to work, and returns the end of a message about it.</summary>
    /// <param name="isCaller">The module itself has sent the command, so its next run cannot start before the reply.</param>
    public async Task<string> StateAsync(string module, bool isEnabled, bool isCaller, CancellationToken cancellationToken)
    {
        var mode = modes.IsObserved(module) ? " in observe mode" : "";
        if (!isEnabled && !env.Backend.EnabledModules.Contains(module))
        {
            await planner.WaitAsync(module, static _ => true, cancellationToken);
            return env.Options.Hints.Adapt($"; 'ceph mgr module enable {module}' starts it{mode}");
        }

        if (isCaller)
        {
            return $" and starts{mode} when this command has finished";
        }

        var readiness = await arrival.WaitAsync(module, options.ArrivalTime, ArrivalTimeout, isEnabled, cancellationToken);
        var agent = modules.Find(module);
        var isPartial = agent is not null && LoadResult.OfStart(agent, commands).HasRefusedCommands;
        var running = isPartial ? $"has started{mode}, but it has commands that cannot be called" : $"runs{mode}";
        var reason = agent?.Status().Reason is { Length: > 0 } known ? known : readiness.Explain(module);
        var state = readiness.WorksAfter(options.ArrivalTime)
            ? $" and {running}{NoteOnJobsWithoutCode(module)}"
            : $"{mode} but is not running yet{ModuleAgent.Because(reason)}; see 'ceph module logs {module}'";
        return env.Options.Hints.Adapt(state);
    }

    /// <summary>Waits for the module to work, and adds its state to the reply.</summary>
    public async Task<PackageOutcome> ConcludeAsync(
        PackageOutcome outcome, Plugin plugin, bool isEnabled, ClientWatch client, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        var isCaller = client.Entity == $"mgr.{env.Backend.Identity.ManagerId}.{module}";
        var state = await StateAsync(module, isEnabled, isCaller, cancellationToken);
        if (DescribeSuccessor(plugin) is { } successor)
        {
            return outcome with { Summary = $"{outcome.Summary}, but another command has since {successor}" };
        }

        var data = StoreChange.Of(env.Backend.Store, plugin);
        var sourceNote = modules.Find(module)?.Availability.SourceNote is { Length: > 0 } note ? $"note: {note}" : "";
        var migration = data.Record.Value?.MigratingFrom is not null && !env.Backend.EnabledModules.Contains(module)
            ? "warning: the migration of the stored data is unfinished, and runs again when the module is enabled"
            : "";
        string[] notes = [outcome.Note, migration, sourceNote];
        return outcome with
        {
            Summary = outcome.Summary + state,
            Warnings = [.. outcome.Warnings, .. versions.FindStandbyProblems(module)],
            Note = string.Join('\n', notes.Where(static line => line.Length > 0)),
            Failure = isCaller ? null : FindUnfinished(data),
        };
    }

    /// <summary>A removal has no <c>--restore-data</c>, so the operator must import the copy.</summary>
    private string OfferCopy(Plugin plugin)
    {
        var copies = new StoreCopies(env, plugin.Name);
        if (copies.FindReadable(plugin) is not { } copy)
        {
            return "";
        }

        var export = $"ceph module export {plugin.Name} --copy {copies.NumberOf(copy)}";
        return env.Options.Hints.Adapt(
            $". To run it on its own data ({copy.Describe()}), save that with '{export} -o FILE', disable the module, "
                + "remove it with --force, import the file, and enable it");
    }

    /// <summary>The wait for a module holds no lock, so its result can be about other code. Null if this package is installed.</summary>
    private string? DescribeSuccessor(Plugin plugin) => PackageRecords.Installations.Find(env.Backend.Store, plugin.Name) switch
    {
        { Exists: false } => "removed the package",
        { Value.Current: { } current } when cache.FolderOf(current.Sha256, plugin.Name) != plugin.Folder => $"changed to {current.Version}",
        _ => null,
    };

    private string? FindUnfinished(StoreChange data)
    {
        if (PendingChange.Find(env.Backend.Store, data.Plugin.Name) is { Data: not null })
        {
            return "the stored data has not been restored yet; the manager keeps trying, and 'ceph health detail' shows any obstacle";
        }

        return data.IsPending && env.Backend.EnabledModules.Contains(data.Plugin.Name)
            ? $"the migration of the stored data to version {data.To} has not finished; it runs again if the module restarts"
            : null;
    }

    /// <summary>Checks the data after the commit. A forced change must wait for a running migration before it lowers the version.</summary>
    private async Task<StoreChange> CheckDataOrRestoreAsync(
        Plugin plugin, Plugin? replaced, Undo undo, bool isForced, CancellationToken cancellationToken)
    {
        var isOlder = replaced is not null && StoreVersionRecord.VersionOf(plugin) < StoreVersionRecord.VersionOf(replaced);
        var isSettled = !isOlder || await WaitForReplacedCodeAsync(plugin, cancellationToken);
        var data = StoreChange.Of(env.Backend.Store, plugin);
        var refusal = isSettled
            ? data.FindRefusal(isForced)
            : new CommandException(Errno.Busy, $"{plugin.Name} is migrating its stored data, so nothing was changed; try again later");
        if (refusal is not null)
        {
            await RestoreAsync(plugin.Name, undo.Installation, new PackageExtras(undo.Options), cancellationToken);
            throw refusal;
        }

        return data;
    }

    /// <summary>Waits until no code other than the committed <paramref name="plugin"/> can change the version of the data.</summary>
    /// <returns>False after a timeout.</returns>
    private async Task<bool> WaitForReplacedCodeAsync(Plugin plugin, CancellationToken cancellationToken)
    {
        // Loads take turns, so after this one the replaced code gets no new run.
        await plugins.FollowPackagesAsync(plugin.Name, cancellationToken);
        var end = env.Clock() + MigrationTimeout;
        while (modules.Find(plugin.Name) is { } agent && MayMigrate(agent))
        {
            if (env.Clock() > end)
            {
                return false;
            }

            await Task.Delay(PollInterval, env.Time, cancellationToken);
        }

        return true;

        // A run's last write of the version can outlive it, but is over before another run opens.
        bool MayMigrate(ModuleAgent agent) =>
            agent.Runs.Loaded.Any(run => run.Plugin.Folder != plugin.Folder && run.Phase <= RunPhase.Migrating)
            || (agent.Current is not { IsOpen: true } && !agent.Writes.WhenDone.IsCompleted);
    }

    /// <returns>Null when the committed code runs, or else the reason why it does not.</returns>
    private async Task<string?> LoadAsync(StoreChange data, CancellationToken cancellationToken)
    {
        var module = data.Plugin.Name;
        if (!data.IsDowngrade)
        {
            return await plugins.FollowPackagesAsync(module, cancellationToken);
        }

        // The package is committed first. In the other order, a failover in between would let the newer code migrate again.
        await StoreVersionRecord.Records.PutAsync(env.Backend, module, data.Lowered, cancellationToken);
        var news = $"--force lowered the version of the stored data from {data.From} to {data.To}, without converting the data";
        modules.Find(module)?.Log.Write(LogLevel.Warning, ModuleLog.HostSource, news);
        env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "warning", $"Module {module}: {news}"));
        return await plugins.ReloadAsync(module, cancellationToken);
    }

    /// <summary>A job can start after the trial load, and it never prevents an automatic rollback.</summary>
    private string NoteOnJobsWithoutCode(string module) =>
        modules.Find(module)?.Current is { } run && UnfinishedJobs.MissingFrom(run.Declarations, env.Backend, module) is [_, ..] missing
            ? $", but it has no code for {UnfinishedJobs.Describe(missing)}; see 'ceph module job ls {module}'"
            : "";

    private async Task CommitIfAllowedAsync(
        string module, Installation wanted, PackageExtras extras, DataOrder order, CancellationToken cancellationToken)
    {
        try
        {
            if (extras.Data is null)
            {
                var plugin = PluginOf(module, wanted.Current.Sha256);
                await _guard.CommitIfReadableAsync(plugin, order.IsForced, CommitIfTrustedAsync, cancellationToken);
            }
            else if (order.Restores)
            {
                await CommitIfTrustedAsync();
            }
            else if (!await _guard.TryCommitIfLosslessAsync(module, CommitIfTrustedAsync, cancellationToken))
            {
                throw new CommandException(
                    Errno.PermissionDenied,
                    $"{module} has just finished its migration and may have stored data since, so nothing was changed; "
                        + "to set that data aside and restore the copy, repeat the command with --restore-data");
            }
        }
        catch (CommandException error) when (error.Errno is Errno.PermissionDenied or Errno.Busy)
        {
            await SweepAsync(() => [wanted.Current], cancellationToken);
            throw;
        }

        // Once 'trust rm' has returned, no package that relies on that key is committed.
        async Task CommitIfTrustedAsync()
        {
            using var locked = await Locks.Trust.EnterAsync(cancellationToken);
            Admit(await store.ReadAsync(cancellationToken), wanted.Current.Sha256);
            mirror.Have(module, wanted.Current.Sha256);
            await planner.CommitAsync(module, wanted, extras, cancellationToken);
        }
    }

    private CommandException NotLoaded(string module, string version, string effect, string problem) => new(
        Errno.Invalid, $"{module} {version} does not load on mgr.{env.Backend.Identity.ManagerId}, so {effect}: {problem}");

    [LoggerMessage(
        EventId = 4042, Level = LogLevel.Warning, Message = "Cannot delete unused packages from the monitors: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);

    /// <summary>The record and the values of the options before a change.</summary>
    private sealed record Undo(Installation? Installation, Dictionary<string, string?>? Options);
}
