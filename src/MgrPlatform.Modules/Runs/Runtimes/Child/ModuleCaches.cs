using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>
/// The directories in which runners keep compiled code. A module can write anything there, and a later run executes it. So only runs of
/// the same version with the same access share a directory, and the host never reads one. Thread-safe.
/// </summary>
internal sealed class ModuleCaches(ModuleHostOptions options)
{
    public const string Variable = "MGRP_CACHE_DIR";

    /// <summary>What a module's caches have beyond this size counts as its data, so that they are no way around that limit.</summary>
    public const long FreeBytes = 512L << 20;

    private readonly Dictionary<string, Dictionary<int, string>> _foldersOfRuns = [];

    /// <summary>Creates the directory for a run, and deletes those of the module that no run uses.</summary>
    /// <returns>Null if the run gets none, or the disk is not writable. The runner then compiles all that it loads.</returns>
    public string? Prepare(RunnerStart start)
    {
        // A standby reads the declarations of a working copy again after each save.
        var isDescribing = start.Run == RunnerStart.DescribingRun;
        if (isDescribing && start.Plugin.Origin != PluginOrigin.WorkingCopy)
        {
            return null;
        }

        var caches = options.CacheFolderOf(start.Plugin.Name);
        var folder = Path.Combine(caches, NameOf(start));
        var used = isDescribing ? null : Register(start, folder); // Such a run does not know the others, so it deletes nothing.
        try
        {
            Array.ForEach([Path.GetDirectoryName(caches)!, caches, folder], static path => PrivateFolder.Ensure(path));

            // A run could replace a directory of its cache with a link while that is being deleted.
            foreach (var unused in used is null ? [] : Directory.GetDirectories(caches).Except(used))
            {
                StateFolder.RemoveLeftover(unused);
            }

            return folder;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The path of a package's directory contains its checksum.</summary>
    private static string NameOf(RunnerStart start)
    {
        var access = start.Plugin.Manifest is { } manifest ? ModuleAccess.Of(manifest).Beyond(ModuleAccess.Nothing) : [];
        var identity = string.Join('\0', [start.Plugin.Folder, start.Plugin.Version, start.Confinement?.Policy.Signature, .. access]);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 16);
    }

    /// <returns>The directories of this run, and of the module's others.</returns>
    private string[] Register(RunnerStart start, string folder)
    {
        lock (_foldersOfRuns)
        {
            var runs = (_foldersOfRuns.GetValueOrDefault(start.Plugin.Name) ?? [])
                .Where(run => start.OtherRuns.Contains(run.Key)).ToDictionary();
            runs[start.Run] = folder;
            _foldersOfRuns[start.Plugin.Name] = runs;
            return [.. runs.Values];
        }
    }
}
