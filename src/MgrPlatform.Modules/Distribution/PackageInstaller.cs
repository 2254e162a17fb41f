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
    public async Task<string> InstallAsync(PackageOrder order, PackageRecords records, CancellationToken cancellationToken)
    {
        var signed = "";
        var (contents, sha256) = await cache.AddAsync(
            file => order.Url is { } url
                ? PackageLocation.CopyAsync(url, file, PackageContents.MostPackedBytes, cancellationToken)
                : file.WriteAsync(order.Input, cancellationToken).AsTask(),
            order.Sha256,
            package => signed = records.Admit(package),
            cancellationToken);
        var (module, old) = (contents.Name, records.Find(contents.Name));
        var isSame = old?.Current.Sha256 == sha256;
        Refuse(order, contents, old, isSame);
        await TryAsync(module, sha256, cancellationToken);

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

        var done = $"{module} {contents.Version}{signed} "
            + (isSame ? "was installed already" : old is null ? "is installed" : $"has replaced {old.Current.Version}");
        return done + await StateAsync(module, order.Enables, cancellationToken);
    }

    public async Task<string> RollBackAsync(string module, PackageRecords records, CancellationToken cancellationToken)
    {
        var old = records.Find(module) ?? throw NotInstalled(module);
        if (old.Previous is not { } previous)
        {
            return old.RolledBack
                ? $"{module} was rolled back to {old.Current.Version} already; the cluster keeps no older version"
                : throw new CommandException(Errno.NotFound, $"{module} {old.Current.Version} is the first version in this cluster");
        }

        await cache.EnsureAsync(module, previous, store, cancellationToken);
        using (var package = PackageReader.Open(cache.ArchiveOf(previous.Sha256)))
        {
            records.Admit(package); // Its key may have lost the cluster's trust.
        }

        await TryAsync(module, previous.Sha256, cancellationToken);
        await ChangeAsync(module, old, new Installation(PackageContents.CurrentFormat, previous, RolledBack: true), cancellationToken);
        return $"{module} is back from {old.Current.Version} at {previous.Version}" + await StateAsync(module, false, cancellationToken);
    }

    public async Task<string> RemoveAsync(string module, PackageRecords records, CancellationToken cancellationToken)
    {
        var folder = PluginCatalog.Scan(context.Options.PluginPaths).GetValueOrDefault(module)?.Folder;
        if (!records.Modules.Contains(module))
        {
            return folder is null ? $"no package '{module}' is installed" : throw new CommandException(
                Errno.Invalid, $"{module} is the folder {folder}, not a package; 'ceph mgr module disable {module}' stops it");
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

        await store.CommitAsync(module, null, cancellationToken);
        await host.FollowPackagesAsync(module, cancellationToken);
        await SweepAsync(() => records.Find(module)!.Packages, cancellationToken);
        return $"{module} is removed; {(folder is null ? "its options, keys and data stay" : $"the folder {folder} takes its place")}";
    }

    private static CommandException NotInstalled(string module) =>
        new(Errno.NotFound, $"no package '{module}' is installed; 'ceph module install' installs one");

    private static void Refuse(PackageOrder order, PackageContents contents, Installation? old, bool isSame)
    {
        var module = contents.Name;
        var refusal = (order.Module ?? module) != module ? new(Errno.Invalid, $"this is a package of '{module}', not of '{order.Module}'")
            : old is null ? (order.IsUpgrade ? NotInstalled(module) : null)
            : isSame ? null
            : old.Current.Version == contents.Version ? new(
                Errno.Exists, $"another package of {module} {contents.Version} is installed; raise the version in its manifest")
            : order.IsUpgrade ? null
            : new CommandException(
                Errno.Exists, $"{module} {old.Current.Version} is installed; 'ceph module upgrade {module}' replaces it");
        if (refusal is not null)
        {
            throw refusal;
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
        mirror.Have(wanted.Current.Sha256);
        await store.CommitAsync(module, wanted, cancellationToken);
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
            await store.SweepAsync(packages(), cancellationToken);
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
            : $" and does not run yet{ModuleAgent.Because(status?.Reason ?? "")}; see 'ceph module logs {module}'";
    }

    [LoggerMessage(EventId = 4042, Level = LogLevel.Warning, Message = "Pieces of old packages stay until the next change: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);
}
