using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Examines the code that a module has before a command replaces or removes it.</summary>
internal sealed class InstalledCode(HostEnvironment env, ModuleDirectory modules, PackageStore store, PackageCache cache)
{
    /// <summary>Whether a package has the same files as the installed one. Releases of mgrp add different fields to a manifest.</summary>
    public bool IsRepack(PackageContents contents, string sha256, StoredPackage installed)
    {
        if (contents.Version != installed.Version || !cache.Has(installed.Sha256, contents.Name))
        {
            return false;
        }

        var (present, other) = (cache.PluginOf(contents.Name, installed.Sha256), cache.PluginOf(contents.Name, sha256));
        using var package = PackageReader.Open(cache.ArchiveOf(installed.Sha256));
        return present.Problem is null && contents.HasSameCode(package.Contents) && PackedManifest.AreAlike(present, other)
            && installed.FailsHeldChangesWith(present.Manifest!) == installed.FailsHeldChangesWith(other.Manifest!);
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
}
