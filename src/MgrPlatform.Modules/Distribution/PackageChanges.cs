using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Dispatch;
using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Distribution;

/// <summary>The steps that change a module's installed package. The caller holds the module's lock.</summary>
internal sealed partial class PackageChanges(
    HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins, ModuleCommandTable commands, AgentFactory agents,
    ModuleModes modes, PackageStore store, PackageCache cache, PackageMirror mirror)
{
    public PackageLocks Locks { get; } = new();

    /// <inheritdoc cref="PackageRecords.Admit"/>
    public string Admit(PackageRecords records, string sha256)
    {
        using var package = PackageReader.Open(cache.ArchiveOf(sha256));
        return records.Admit(package);
    }

    /// <summary>Loads the package once, without starting it, and checks that it has the code of the module's unfinished jobs.</summary>
    public async Task<LoadResult> TryAsync(string module, string sha256, CancellationToken cancellationToken)
    {
        var plugin = PluginCatalog.Read(cache.FolderOf(sha256, module));
        await using var trial = agents.Create(module, plugin);
        var result = await LoadResult.LoadAsync(trial, commands, cancellationToken);
        if (result.Problem is { } problem)
        {
            var reason = problem.Replace(plugin.Folder, module, StringComparison.Ordinal);
            throw NotLoaded(module, plugin.Version, "nothing was changed", reason);
        }

        // Nothing is taken away if the module is missing or already has this code.
        var replacesCode = modules.Find(module)?.Plugin is { } current && current.Folder != plugin.Folder;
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
    public async Task ChangeAsync(string module, Installation? old, Installation wanted, CancellationToken cancellationToken)
    {
        var agent = modules.Find(module);
        if (old?.Current.Sha256 != wanted.Current.Sha256)
        {
            agent?.Runs.Failures.Clear(); // This package may have failed in an earlier attempt.
            agent?.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"changing to version {wanted.Current.Version}");
        }

        await CommitIfTrustedAsync(module, wanted, cancellationToken);
        var problem = await plugins.FollowPackagesAsync(module, cancellationToken);

        // Old code that runs is better than new code that does not, on the next manager too.
        var isRefused = problem is not null && modules.Find(module)?.Current is { } running
            && running.Plugin.Folder != cache.FolderOf(wanted.Current.Sha256, module);
        if (isRefused)
        {
            await RestoreAsync(module, old, cancellationToken);
        }

        await SweepAsync(() => [.. old?.Packages ?? [], wanted.Current], cancellationToken);
        if (isRefused)
        {
            throw NotLoaded(module, wanted.Current.Version, "the previous version was restored and reloaded", problem!);
        }
    }

    /// <summary>Like <see cref="ChangeAsync"/>, but the mode is stored first, so that no manager ever lets the new code act.</summary>
    public async Task ChangeObservedAsync(string module, Installation? old, Installation wanted, CancellationToken cancellationToken)
    {
        var wasObserved = modes.IsObserved(module);
        try
        {
            await modes.ObserveAsync(PluginCatalog.Read(cache.FolderOf(wanted.Current.Sha256, module)), cancellationToken);
            await ChangeAsync(module, old, wanted, cancellationToken);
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
    public async Task RestoreAsync(string module, Installation? installation, CancellationToken cancellationToken)
    {
        await store.CommitAsync(module, installation, cancellationToken);
        await plugins.FollowPackagesAsync(module, cancellationToken);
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

    /// <summary>Waits for an enabled module to start, and returns the end of a message about it.</summary>
    public async Task<string> StateAsync(string module, bool isEnabled, CancellationToken cancellationToken)
    {
        var mode = modes.IsObserved(module) ? " in observe mode" : "";
        if (!isEnabled && !env.Backend.EnabledModules.Contains(module))
        {
            return env.Options.Hints.Adapt($"; 'ceph mgr module enable {module}' starts it{mode}");
        }

        var status = await new ModuleArrival(env, modules, commands).WaitAsync(module, cancellationToken);
        var isPartial = modules.Find(module) is { } agent && LoadResult.OfStart(agent, commands).HasRefusedCommands;
        var running = isPartial ? $"has started{mode}, but it has commands that cannot be called" : $"runs{mode}";
        var state = status?.State == ModuleState.Running
            ? $" and {running}{NoteOnJobsWithoutCode(module)}"
            : $"{mode} but is not running yet{ModuleAgent.Because(status?.Reason ?? "")}; see 'ceph module logs {module}'";
        return env.Options.Hints.Adapt(state);
    }

    /// <summary>A job can start after the trial load, and an automatic rollback is never refused.</summary>
    private string NoteOnJobsWithoutCode(string module) =>
        modules.Find(module)?.Current is { } run && UnfinishedJobs.MissingFrom(run.Declarations, env.Backend, module) is [_, ..] missing
            ? $", but it has no code for {UnfinishedJobs.Describe(missing)}; see 'ceph module job ls {module}'"
            : "";

    /// <summary>Once <c>trust rm</c> has returned, no package that relies on that key is committed.</summary>
    private async Task CommitIfTrustedAsync(string module, Installation wanted, CancellationToken cancellationToken)
    {
        try
        {
            using var locked = await Locks.Trust.EnterAsync(cancellationToken);
            Admit(await store.ReadAsync(cancellationToken), wanted.Current.Sha256);
            mirror.Have(module, wanted.Current.Sha256);
            await store.CommitAsync(module, wanted, cancellationToken);
        }
        catch (CommandException error) when (error.Errno is Errno.PermissionDenied or Errno.Busy)
        {
            await SweepAsync(() => [wanted.Current], cancellationToken);
            throw;
        }
    }

    private CommandException NotLoaded(string module, string version, string effect, string problem) => new(
        Errno.Invalid, $"{module} {version} does not load on mgr.{env.Backend.Identity.ManagerId}, so {effect}: {problem}");

    [LoggerMessage(
        EventId = 4042, Level = LogLevel.Warning, Message = "Cannot delete unused packages from the monitors: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);
}
