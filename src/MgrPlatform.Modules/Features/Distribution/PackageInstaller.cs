using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Runtimes.Python;
using MgrPlatform.Modules.Runs.Secrets;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>
/// Installs, upgrades and removes. A package is verified and loaded once before it is published; its chunks are written next,
/// and one key last. Each step is idempotent: a client whose manager dies sends its command to the next one.
/// </summary>
internal sealed class PackageInstaller(
    HostEnvironment env, ModuleModes modes, PackageStore store, PackageCache cache, PackageMirror mirror, InstalledCode installedCode,
    PackageReviewer reviewer, PackageTrial trial, PackageCommitter committer, PackageReplies replies, UpgradeWatch watch,
    ChangePlanner planner, ModuleSecrets secrets, PackageLocks locks, PackageTrust trust)
{
    private static readonly TimeSpan SlotTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WatchPollInterval = TimeSpan.FromMilliseconds(200);

    // Each may fill 768 MiB of the disk. They are separate so that stalled downloads do not block a package that is already here.
    private readonly Gate _downloads = new(4, SlotTimeout, "too many packages are being downloaded; try again later, or use -i FILE");
    private readonly Gate _unpacks = new(4, SlotTimeout, "too many packages are being unpacked; try again later");

    public static CommandException NotInstalled(string module) =>
        new(Errno.NotFound, $"no package '{module}' is installed; install it with 'ceph module install -i FILE'");

    public async Task<PackageOutcome> InstallAsync(InstallRequest install, ClientWatch client, CancellationToken cancellationToken)
    {
        var (contents, sha256) = await FetchAsync(install, client.Token);
        var module = contents.Name;
        await FetchReplacedAsync(module, sha256, client.Token);
        PackageOutcome outcome;
        Task<CommandException?>? verdict;
        using (await LockAfterWatchAsync(module, sha256, client.Token))
        {
            if (install.IsUpgrade && watch.TakeUnreportedFailure(module, sha256) is { } unreported)
            {
                throw unreported;
            }

            (outcome, var installed) = await InstallLockedAsync(install, contents, sha256, client, cancellationToken);
            verdict = installed.Watch is null ? null : watch.Join(module, installed);
        }

        // Without the lock, so that the operator can roll back or remove the module during a long watch.
        if (verdict is not null && await verdict.WaitAsync(cancellationToken) is { } failure)
        {
            throw failure;
        }

        return await replies.ConcludeAsync(outcome, cache.PluginOf(module, sha256), install.Enables, client, cancellationToken);
    }

    /// <summary>Makes the checks of <see cref="InstallAsync"/>, but stores nothing and runs none of the package's code.</summary>
    public async Task<PackagePreview> PreviewAsync(InstallRequest install, CancellationToken cancellationToken)
    {
        var (contents, sha256) = await FetchAsync(install, cancellationToken);
        await FetchReplacedAsync(contents.Name, sha256, cancellationToken);
        var records = await store.ReadAsync(cancellationToken);
        var old = records.Find(contents.Name);
        var review = Review(install, contents, sha256, records);
        string effect;
        if (old is null)
        {
            effect = "would be installed";
        }
        else if (old.Current.Version == contents.Version)
        {
            effect = old.Current.Sha256 == sha256 ? "is installed already" : "has the installed code, and would be reloaded from this file";
        }
        else
        {
            effect = $"would replace {old.Current.Version}";
        }

        var mode = install.Observes || modes.IsObserved(contents.Name) ? ", in observe mode" : "";
        var condition = old?.Current.Sha256 != sha256 && UnfinishedJobs.Of(env.Backend, contents.Name) is [_, ..] jobs
            ? $"; it needs the code for {UnfinishedJobs.Describe(jobs)}, which a dry run cannot check"
            : "";
        var data = await planner.DecideAsync(cache.PluginOf(contents.Name, sha256), install.Data, cancellationToken);
        var replaced = old is null ? FindInPluginPaths(contents.Name) : cache.PluginOf(contents.Name, old.Current.Sha256);
        review = review with { Refusal = review.Refusal ?? data.Refusal };
        try
        {
            PackageOptionList.RefuseSecrets(install.Options, contents.Name, declarations: null, secrets);
            await CheckOverridesAsync(install, contents.Name, install.Options, cancellationToken);
        }
        catch (CommandException refusal)
        {
            review = review with { Refusal = review.Refusal ?? refusal };
        }

        return new PackagePreview(
            review,
            $"{contents.Name} {contents.Version} {effect}{mode}{condition}",
            data,
            HasData: replaced is { Problem: null } || env.Backend.Store.Below(StoreKey.PrefixOf(contents.Name)).Any());
    }

    public async Task<string> RemoveAsync(
        string module, bool isForced, string? request, ClientWatch client, CancellationToken cancellationToken)
    {
        using var locked = await locks.LockAsync(module, client.Token);
        await planner.RequireWholeDataAsync(module, client.Token);
        await installedCode.RecordJsonFormAsync(module, client.Token);
        var records = await store.ReadAsync(client.Token);
        var uncovered = FindInPluginPaths(module);
        var folder = uncovered?.Folder;
        if (!records.Modules.Contains(module))
        {
            if (isForced && uncovered is { Problem: null } && await committer.TryFinishDowngradeAsync(uncovered, null, cancellationToken))
            {
                return $"{module} is removed; it is now loaded from {folder}";
            }

            return folder is null ? $"no package '{module}' is installed" : throw new CommandException(
                Errno.Invalid,
                $"{module} is loaded from the folder {folder}, not a package; stop it with 'ceph mgr module disable {module}'");
        }

        if (records.HasRun(module, request))
        {
            return $"{module} was already removed by this command, and another command has since installed it again";
        }

        client.ThrowIfGone();
        if (records.RequestsAfter(module, request) is { } requests)
        {
            await PackageRecords.Removals.PutAsync(env.Backend, module, new(RemovedPackage.CurrentFormat, requests), cancellationToken);
        }

        try
        {
            if (folder is null)
            {
                await store.SetEnabledAsync(module, isEnabled: false, cancellationToken);
            }
        }
        catch (CommandException error) when (error.Errno is Errno.Invalid or Errno.PermissionDenied)
        {
            // It has the name of one that is always on.
        }

        var problem = uncovered?.Problem;
        if (uncovered is { Problem: null })
        {
            var result = await committer.ReturnToDirectoryAsync(uncovered, isForced, cancellationToken);
            problem = result.IsRejected ? throw replies.RefuseRemoval(result.Data) : result.LoadProblem;
        }
        else
        {
            await committer.RemoveAsync(module, uncovered, cancellationToken);
        }

        await committer.SweepAsync(() => records.Find(module)!.Packages, cancellationToken);
        var outcome = (folder, problem) switch
        {
            (null, _) => "its options, keys and data are kept",
            (_, null) => $"it is now loaded from {folder}",
            _ => $"the directory {folder} takes its place, but does not load: {problem}",
        };
        var warning = UnfinishedJobs.Of(env.Backend, module) is [_, ..] jobs
            ? $"; it leaves {UnfinishedJobs.Describe(jobs)}, which only a version with the same job code can finish or clean up"
            : "";
        return $"{module} is removed; {outcome}{warning}";
    }

    private static void CheckIdentity(InstallRequest install, PackageContents contents)
    {
        if (install.Module is { } module && module != contents.Name)
        {
            throw new CommandException(Errno.Invalid, $"this is a package of '{contents.Name}', not of '{module}'");
        }

        if (install.Version is { } version && !PackageVersion.AreSame(version, contents.Version))
        {
            throw new CommandException(
                Errno.Invalid,
                $"the package has version {contents.Version}, not {ModuleText.Printable(version)}; "
                    + "if it comes from an index, recreate the index with 'mgrp module index FOLDER'");
        }
    }

    private static string DescribeRepack(StoredPackage installed, string sha256) => installed.Sha256 == sha256
        ? ""
        : "note: this file has the same code but another checksum, so it has replaced the stored package, which reloads a running module";

    private static CommandException StillWatched(string module, Installation watched) => new(
        Errno.Busy,
        $"the upgrade of {module} to {watched.Current.Version} is still being watched; "
            + $"try again later, or run 'ceph module rollback {module} --from {watched.Current.Version}'");

    private CommandException? RefuseReplacement(InstallRequest install, PackageContents contents, string sha256, Installation? old)
    {
        var module = contents.Name;
        if (old is null)
        {
            return install.IsUpgrade ? NotInstalled(module) : null;
        }

        var installed = old.Current.Version;
        if (installed == contents.Version)
        {
            return old.Watch is null && installedCode.IsRepack(contents, sha256, old.Current) ? null : new CommandException(
                Errno.Exists,
                $"a different package of {module} {installed} is already installed; raise the version in its plugin.json, "
                    + "or pack it with --version if it has no such file");
        }

        if (!install.IsUpgrade)
        {
            var source = install.Url is null ? $"{module} -i FILE" : $"{module} --url URL --sha256 {sha256}";
            source = install.Url is not null && install.Version is not null ? $"{module}@{contents.Version}" : source; // From the index.
            return new CommandException(Errno.Exists, $"{module} {installed} is installed; 'ceph module upgrade {source}' replaces it");
        }

        if (install.IsNewestOfIndex && PackageVersion.IsOlder(contents.Version, than: installed))
        {
            return new CommandException(
                Errno.Exists,
                $"the installed {module} {installed} is newer than {contents.Version}, the newest release in the index; "
                    + $"to downgrade, run 'ceph module upgrade {module}@{contents.Version}'");
        }

        return old.Watch is null ? null : StillWatched(module, old);
    }

    private Plugin? FindInPluginPaths(string module) => PluginCatalog.Scan(env.Options.PluginPaths).GetValueOrDefault(module);

    private async Task<(PackageContents Contents, string Sha256)> FetchAsync(InstallRequest install, CancellationToken cancellationToken)
    {
        using var slot = await (install.Url is { IsFile: false } ? _downloads : _unpacks).EnterAsync(cancellationToken);
        var records = await store.ReadAsync(cancellationToken);
        return await cache.AddAsync(
            file => install.Url is { } url
                ? PackageLocation.CopyAsync(url, file, PackageContents.MaxPackedBytes, cancellationToken)
                : file.WriteAsync(install.Input, cancellationToken).AsTask(),
            install.Sha256,
            (package, sha256) =>
            {
                trust.Admit(records, package, sha256, install.IsFromPlainIndex);
                CheckIdentity(install, package.Contents);
            },
            cancellationToken);
    }

    /// <summary>The new package is compared with the one that it replaces.</summary>
    private async Task FetchReplacedAsync(string module, string sha256, CancellationToken cancellationToken)
    {
        if ((await store.ReadAsync(cancellationToken)).Find(module)?.Current is { } replaced && replaced.Sha256 != sha256)
        {
            await installedCode.TryFetchAsync(module, replaced, cancellationToken);
        }
    }

    /// <summary>Waits for the watch of an upgrade to another package, so that an unproven version never becomes the fallback.</summary>
    private async Task<IDisposable> LockAfterWatchAsync(string module, string sha256, CancellationToken cancellationToken)
    {
        for (var end = env.Clock() + SlotTimeout; ; await Task.Delay(WatchPollInterval, env.Time, cancellationToken))
        {
            var locked = await locks.LockAsync(module, cancellationToken);
            var watched = mirror.FindWatched().Find(pair => pair.Module == module).Installation;
            if (watched is null || watched.Current.Sha256 == sha256)
            {
                return locked;
            }

            locked.Dispose();
            if (env.Clock() > end)
            {
                throw StillWatched(module, watched);
            }
        }
    }

    private PackageReview Review(InstallRequest install, PackageContents contents, string sha256, PackageRecords records)
    {
        var old = records.Find(contents.Name);
        if (old?.Current.Sha256 == sha256)
        {
            // A client repeats its command after a failover. The change was allowed then, but the client has not seen the difference.
            var replaced = old.Watch is null ? old.Current : old.Previous;
            return reviewer.Review(records, contents.Name, sha256, replaced, isNewCode: false) with { GrantReason = null };
        }

        var isNewCode = old?.Current.Version != contents.Version;
        var review = reviewer.Review(records, contents.Name, sha256, old?.Current, isNewCode, install.Options);
        return review with { Refusal = RefuseReplacement(install, contents, sha256, old) ?? review.Refusal };
    }

    private async Task<(PackageOutcome Outcome, Installation Installed)> InstallLockedAsync(
        InstallRequest install, PackageContents contents, string sha256, ClientWatch client, CancellationToken cancellationToken)
    {
        await planner.RequireWholeDataAsync(contents.Name, client.Token);
        await installedCode.RecordJsonFormAsync(contents.Name, client.Token);

        // Read again: the module and the trusted keys may have changed during the download.
        var records = await store.ReadAsync(client.Token);
        var (module, old) = (contents.Name, records.Find(contents.Name));
        var isResent = records.HasRun(module, install.CommandId);
        if (isResent && old?.Current.Sha256 != sha256)
        {
            var present = old is null ? "has since been removed" : $"has since changed to {old.Current.Version}";
            throw new CommandException(
                Errno.Stale, $"this command was resent after a failover, and was not repeated: it had run, and {module} {present}");
        }

        var signed = trust.Admit(records, sha256);
        var isSame = old?.Current.Version == contents.Version; // The review refuses other code of the same version.
        var review = Review(install, contents, sha256, records);
        if (isResent && old is { Watch: not null, Previous: { } replaced })
        {
            // The upgrade is in force, so only its watch may decide the result.
            return (new PackageOutcome($"{module} {contents.Version}{signed} has replaced {replaced.Version}", review.Difference), old);
        }

        review.Enforce(install.Grants);
        var signatureWarnings = isSame ? FindLostSignature(module, old!.Current, sha256) : [];
        var plugin = cache.PluginOf(module, sha256);
        var loaded = await trial.TestLoadAsync(plugin, install.Data, install.Options, client.Token);
        PackageOptionList.RefuseSecrets(install.Options, module, loaded.Declarations, secrets);
        var given = PackageOptionList.Validate(install.Options, module, loaded.Declarations);
        var overrides = await CheckOverridesAsync(install, module, given, client.Token);
        var before = await planner.ReadValuesAsync(module, given, client.Token) ?? [];
        var options = given.Where(option => before[option.Key] != option.Value).ToDictionary();
        RefuseOtherOptions(plugin, isSame ? options : []);
        client.ThrowIfGone();

        // An identical package is stored again too, which restores lost chunks and updates a changed URL.
        var package = new StoredPackage(contents.Version, sha256, StoreVersion: StoreVersionRecord.VersionOf(plugin))
        {
            FailsHeldChanges = isSame ? old!.Current.FailsHeldChanges
                : plugin.Manifest is { FailsHeldChanges: true, NamesHeldChanges: false } ? true
                : null,
        };
        package = new FileInfo(cache.ArchiveOf(sha256)).Length > PackageContents.MaxStoredBytes
            ? package with { Url = install.Url!.OriginalString }
            : await store.UploadAsync(package, await File.ReadAllBytesAsync(cache.ArchiveOf(sha256), cancellationToken), cancellationToken);
        var wanted = isSame
            ? old! with { Current = package }
            : new Installation(Installation.CurrentFormat, package, old?.Current, Watch: NewWatch(install, module, old))
            {
                PreviousOptions = old is null || options.Count == 0 ? null : options.Keys.ToDictionary(name => name, name => before[name]),
                Options = old is null || options.Count == 0
                    ? null
                    : options.ToDictionary(static option => option.Key, static option => Installation.Abridge(option.Value)),
            };
        wanted = wanted with { Requests = records.RequestsAfter(module, install.CommandId) };
        var change = new PackageChange(plugin, wanted, install.Data, options);
        var result = await (install.Observes
            ? committer.ChangeObservedAsync(change, old, cancellationToken)
            : committer.ChangeAsync(change, old, cancellationToken));
        replies.RequireInstalled(result);
        wanted = change.RecordFor(result.Data)!;
        if (install.Enables)
        {
            await store.SetEnabledAsync(module, isEnabled: true, cancellationToken);
        }

        string effect;
        if (isSame && wanted.Watch is null)
        {
            effect = "was installed already";
        }
        else if (wanted.Previous is { } previous)
        {
            effect = $"has replaced {previous.Version}";
        }
        else
        {
            effect = "is installed";
        }

        var outcome = new PackageOutcome($"{module} {contents.Version}{signed} {effect}", review.Difference)
        {
            Errors = loaded.Errors,
            Note = isSame ? DescribeRepack(old!.Current, sha256) : result.Data.Describe(install.Data),
            Warnings =
            [
                .. loaded.Declarations.LostCommands.Except(loaded.Errors), .. overrides, .. signatureWarnings,
                .. ForeignExtensions.FindWarnings(plugin, env.Options), .. review.KernelWarning is { } gap ? [gap] : (string[])[],
            ],
        };
        return (outcome, wanted);
    }

    /// <summary>The summary reports no change in this case, but a rollback to the package may now be refused.</summary>
    private string[] FindLostSignature(string module, StoredPackage installed, string sha256) =>
        installed.Sha256 != sha256 && cache.Has(installed.Sha256, module) && trust.IsSigned(installed.Sha256) && !trust.IsSigned(sha256)
            ? ["this unsigned file has replaced the signed one; install the signed file again to restore the signature"]
            : [];

    /// <summary>For a version that is installed already, perhaps by this very command before a failover.</summary>
    private void RefuseOtherOptions(Plugin plugin, Dictionary<string, string?> changed)
    {
        var module = plugin.Name;
        bool IsOther(string option) => env.Backend.Options.GetValueOrDefault(StoreKey.Of(module, option)) != changed[option];
        if (changed.Keys.FirstOrDefault(IsOther) is { } name)
        {
            var key = StoreKey.Of(module, name);
            var remedy = changed[name] is null
                ? $"reset it with 'ceph config rm mgr {key}'"
                : $"change it with 'ceph config set mgr {key} VALUE'";
            throw new CommandException(
                Errno.Exists, $"{module} {plugin.Version} is installed already, and its option '{name}' has another value; {remedy}");
        }
    }

    /// <summary>The options are stored in the section <c>mgr</c>. The module would lose them as soon as it has started.</summary>
    /// <returns>The warnings, if the operator allows that.</returns>
    private async Task<string[]> CheckOverridesAsync(
        InstallRequest install, string module, Dictionary<string, string?> options, CancellationToken cancellationToken)
    {
        var own = options.Count == 0 ? KeySnapshot.Empty : await env.Backend.ReadOwnOptionsAsync(cancellationToken);
        var section = $"mgr.{env.Backend.Identity.ManagerId}";
        string[] problems =
        [
            .. from option in options
               let key = StoreKey.Of(module, option.Key)
               where own.TryGetValue(key, out var value) && value != option.Value
               select $"the section {section} overrides the option '{option.Key}'; remove that value with 'ceph config rm {section} {key}'",
        ];
        return problems is [var first, ..] && !install.AllowsOverridden
            ? throw new CommandException(Errno.Exists, $"nothing was changed, because {first}, or add --allow-overridden")
            : problems;
    }

    private PendingWatch? NewWatch(InstallRequest install, string module, Installation? old) =>
        old is not null && install.WatchSeconds > 0 && env.Backend.EnabledModules.Contains(module)
            ? new PendingWatch(UpgradeWatch.NewId(), install.WatchSeconds, old.Previous, old.RolledBack)
            {
                FailingSchedules = string.Join(' ', watch.FindFailingWork(module)),
                OlderOptions = old.PreviousOptions,
                OlderValues = old.Options,
            }
            : null;
}
