using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Distribution;

/// <summary>
/// Installs, upgrades, rolls back and removes. A package is verified and loaded once before the cluster hears of it; its pieces are written
/// next, and one key last. Each step may be repeated: a client whose manager dies sends its command to the next one.
/// </summary>
internal sealed partial class PackageInstaller(
    ModuleHost host, HostContext context, PackageStore store, PackageCache cache, PackageMirror mirror)
{
    private static readonly TimeSpan SlotTimeout = TimeSpan.FromMinutes(1);

    // Each may fill 768 MiB of the disk. They are separate so that stalled downloads do not block a package that is already here.
    private readonly Gate _downloads = new(4, SlotTimeout, "too many packages are being downloaded; try again later, or use -i FILE");
    private readonly Gate _unpacks = new(4, SlotTimeout, "too many packages are being unpacked; try again later");

    public PackageLocks Locks { get; } = new();

    public async Task<string> InstallAsync(PackageOrder order, ClientWatch client, CancellationToken cancellationToken)
    {
        var (contents, sha256) = await FetchAsync(order, client.Token);
        string done;
        using (await Locks.LockAsync(contents.Name, client.Token))
        {
            done = await InstallLockedAsync(order, contents, sha256, client, cancellationToken);
        }

        return done + await StateAsync(contents.Name, order.Enables, cancellationToken);
    }

    public async Task<string> RollBackAsync(string module, ClientWatch client, CancellationToken cancellationToken)
    {
        if ((await store.ReadAsync(client.Token)).Find(module)?.Previous is { } expected)
        {
            await cache.EnsureAsync(module, expected, store, client.Token); // This may be a download, so it comes before the lock.
        }

        string done;
        using (await Locks.LockAsync(module, client.Token))
        {
            var records = await store.ReadAsync(client.Token);
            var old = records.Find(module) ?? throw NotInstalled(module);
            if (old.Previous is not { } previous)
            {
                return old.RolledBack
                    ? $"{module} was already rolled back to {old.Current.Version}; the cluster keeps no older version"
                    : throw new CommandException(
                        Errno.NotFound, $"cannot roll back: {module} {old.Current.Version} is the first version installed in this cluster");
            }

            await cache.EnsureAsync(module, previous, store, client.Token);
            Admit(records, previous.Sha256); // Its key may have lost the cluster's trust.
            await TryAsync(module, previous.Sha256, client.Token);
            client.ThrowIfGone();
            await ChangeAsync(module, old, new Installation(PackageContents.CurrentFormat, previous, RolledBack: true), cancellationToken);
            done = $"{module} was rolled back from {old.Current.Version} to {previous.Version}";
        }

        return done + await StateAsync(module, false, cancellationToken);
    }

    public async Task<string> RemoveAsync(string module, ClientWatch client, CancellationToken cancellationToken)
    {
        using var locked = await Locks.LockAsync(module, client.Token);
        var records = await store.ReadAsync(client.Token);
        var folder = PluginCatalog.Scan(context.Options.PluginPaths).GetValueOrDefault(module)?.Folder;
        if (!records.Modules.Contains(module))
        {
            return folder is null ? $"no package '{module}' is installed" : throw new CommandException(
                Errno.Invalid,
                $"{module} is loaded from the folder {folder}, not a package; stop it with 'ceph mgr module disable {module}'");
        }

        client.ThrowIfGone();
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

        await store.CommitAsync(module, null, cancellationToken);
        await host.FollowPackagesAsync(module, cancellationToken);
        await SweepAsync(() => records.Find(module)!.Packages, cancellationToken);
        return $"{module} is removed; {(folder is null ? "its options, keys and data are kept" : $"it is now loaded from {folder}")}";
    }

    private static CommandException NotInstalled(string module) =>
        new(Errno.NotFound, $"no package '{module}' is installed; install it with 'ceph module install'");

    private static void CheckIdentity(PackageOrder order, PackageContents contents)
    {
        if (order.Module is { } module && module != contents.Name)
        {
            throw new CommandException(Errno.Invalid, $"this is a package of '{contents.Name}', not of '{module}'");
        }

        if (order.Version is { } version && !PackageVersion.AreSame(version, contents.Version))
        {
            throw new CommandException(
                Errno.Invalid,
                $"the package has version {contents.Version}, not {PackageContents.Printable(version)}; "
                    + "if it comes from an index, recreate the index with 'mgrp module index'");
        }
    }

    private static void CheckReplacement(PackageOrder order, PackageContents contents, string installed)
    {
        var module = contents.Name;
        if (installed == contents.Version)
        {
            throw new CommandException(
                Errno.Exists, $"a different package of {module} {installed} is already installed; raise the version in its manifest");
        }

        if (!order.IsUpgrade)
        {
            throw new CommandException(Errno.Exists, $"{module} {installed} is installed; 'ceph module upgrade {module}' replaces it");
        }

        if (order.IsNewestOfIndex && PackageVersion.IsOlder(contents.Version, than: installed))
        {
            throw new CommandException(
                Errno.Exists,
                $"the installed {module} {installed} is newer than {contents.Version}, the newest release in the index; "
                    + $"to downgrade, run 'ceph module upgrade {module}@{contents.Version}'");
        }
    }

    private async Task<(PackageContents Contents, string Sha256)> FetchAsync(PackageOrder order, CancellationToken cancellationToken)
    {
        using var slot = await (order.Url is { IsFile: false } ? _downloads : _unpacks).EnterAsync(cancellationToken);
        var records = await store.ReadAsync(cancellationToken);
        return await cache.AddAsync(
            file => order.Url is { } url
                ? PackageLocation.CopyAsync(url, file, PackageContents.MostPackedBytes, cancellationToken)
                : file.WriteAsync(order.Input, cancellationToken).AsTask(),
            order.Sha256,
            package =>
            {
                records.Admit(package);
                CheckIdentity(order, package.Contents);
            },
            cancellationToken);
    }

    private async Task<string> InstallLockedAsync(
        PackageOrder order, PackageContents contents, string sha256, ClientWatch client, CancellationToken cancellationToken)
    {
        // Read again: the module and the trusted keys may have changed during the download.
        var records = await store.ReadAsync(client.Token);
        var signed = Admit(records, sha256);
        var (module, old) = (contents.Name, records.Find(contents.Name));
        var isSame = old?.Current.Sha256 == sha256;
        if (old is null && order.IsUpgrade)
        {
            throw NotInstalled(module);
        }

        if (old is not null && !isSame)
        {
            CheckReplacement(order, contents, old.Current.Version);
        }

        await TryAsync(module, sha256, client.Token);
        client.ThrowIfGone();

        // The same one is stored again too: that mends lost pieces, and a URL that has moved.
        var package = new StoredPackage(contents.Version, sha256);
        package = new FileInfo(cache.ArchiveOf(sha256)).Length > PackageContents.MostStoredBytes
            ? package with { Url = order.Url!.OriginalString }
            : await store.UploadAsync(package, await File.ReadAllBytesAsync(cache.ArchiveOf(sha256), cancellationToken), cancellationToken);
        await ChangeAsync(
            module,
            old,
            isSame ? old! with { Current = package } : new Installation(PackageContents.CurrentFormat, package, old?.Current),
            cancellationToken);
        if (order.Enables)
        {
            await store.SetEnabledAsync(module, isEnabled: true, cancellationToken);
        }

        return $"{module} {contents.Version}{signed} "
            + (isSame ? "was installed already" : old is null ? "is installed" : $"has replaced {old.Current.Version}");
    }

    private string Admit(PackageRecords records, string sha256)
    {
        using var package = PackageReader.Open(cache.ArchiveOf(sha256));
        return records.Admit(package);
    }

    /// <summary>Once <c>trust rm</c> has returned, no package that relies on that key is committed.</summary>
    private async Task CommitIfTrustedAsync(string module, Installation wanted, CancellationToken cancellationToken)
    {
        try
        {
            using var locked = await Locks.Trust.EnterAsync(cancellationToken);
            Admit(await store.ReadAsync(cancellationToken), wanted.Current.Sha256);
            mirror.Have(wanted.Current.Sha256);
            await store.CommitAsync(module, wanted, cancellationToken);
        }
        catch (CommandException error) when (error.Errno is Errno.PermissionDenied or Errno.Busy)
        {
            await SweepAsync(() => [wanted.Current], cancellationToken);
            throw;
        }
    }

    private async Task TryAsync(string module, string sha256, CancellationToken cancellationToken)
    {
        var plugin = PluginCatalog.Read(cache.FolderOf(sha256, module));
        await using var trial = new ModuleAgent(module, context);
        trial.SetPlugin(plugin);
        if (await trial.Runs.DescribeAsync(isUrgent: true, cancellationToken) is { } problem)
        {
            throw NotLoaded(module, plugin.Version, problem.Replace(plugin.Folder, module, StringComparison.Ordinal));
        }
    }

    private CommandException NotLoaded(string module, string version, string problem) => new(
        Errno.Invalid, $"{module} {version} does not load on mgr.{context.Backend.Identity.ManagerId}, so nothing was changed: {problem}");

    private async Task ChangeAsync(string module, Installation? old, Installation wanted, CancellationToken cancellationToken)
    {
        await CommitIfTrustedAsync(module, wanted, cancellationToken);
        var problem = await host.FollowPackagesAsync(module, cancellationToken);

        // Old code that runs is better than new code that does not, on the next manager too.
        var isRefused = problem is not null && host.FindAgent(module)?.Current is { } running
            && running.Plugin.Folder != cache.FolderOf(wanted.Current.Sha256, module);
        if (isRefused)
        {
            await store.CommitAsync(module, old, cancellationToken);
            await host.FollowPackagesAsync(module, cancellationToken);
        }

        await SweepAsync(() => [.. old?.Packages ?? [], wanted.Current], cancellationToken);
        if (isRefused)
        {
            throw NotLoaded(module, wanted.Current.Version, problem!);
        }
    }

    private async Task SweepAsync(Func<IEnumerable<StoredPackage>> packages, CancellationToken cancellationToken)
    {
        try
        {
            await store.SweepAsync(packages(), Locks.WatchOtherModules(), cancellationToken);
        }
        catch (CommandException error)
        {
            NotSwept(context.Logger, error.Message); // The change is made all the same.
        }
    }

    private async Task<string> StateAsync(string module, bool isEnabled, CancellationToken cancellationToken)
    {
        if (!isEnabled && !context.Backend.EnabledModules.Contains(module))
        {
            return $"; 'ceph mgr module enable {module}' starts it";
        }

        var status = await new ModuleArrival(host, context).WaitAsync(module, cancellationToken);
        return status?.State == ModuleState.Running
            ? " and runs"
            : $" but is not running yet{ModuleAgent.Because(status?.Reason ?? "")}; see 'ceph module logs {module}'";
    }

    [LoggerMessage(
        EventId = 4042, Level = LogLevel.Warning, Message = "Cannot delete unused packages from the monitors: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);
}
