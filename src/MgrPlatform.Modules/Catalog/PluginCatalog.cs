using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <summary>Finds plugins in the plugin paths. It keeps no state, so the host compares the results of successive scans.</summary>
public static class PluginCatalog
{
    /// <summary>
    /// Every plugin below the paths; of two with one name the first path's wins. A path may also be a plugin folder itself.
    /// </summary>
    public static ImmutableSortedDictionary<string, Plugin> Scan(IEnumerable<string> paths) => Scan(paths, ReadIfPlugin);

    /// <summary>Null for a folder that is no plugin.</summary>
    internal static Plugin? ReadIfPlugin(string folder) => LooksLikePlugin(folder) ? Read(folder) : null;

    /// <param name="read">Returns the same as <see cref="ReadIfPlugin"/>.</param>
    internal static ImmutableSortedDictionary<string, Plugin> Scan(IEnumerable<string> paths, Func<string, Plugin?> read)
    {
        var found = ImmutableSortedDictionary.CreateBuilder<string, Plugin>(StringComparer.Ordinal);
        foreach (var path in paths.Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))).Where(Directory.Exists))
        {
            IEnumerable<string> folders = LooksLikePlugin(path) ? [path] : Directory.EnumerateDirectories(path);
            foreach (var folder in folders)
            {
                var name = Path.GetFileName(folder);
                if (!found.ContainsKey(name) && read(folder) is { } plugin)
                {
                    found[name] = plugin;
                }
            }
        }

        return found.ToImmutable();
    }

    /// <summary>Reads one plugin folder, whatever is wrong with it.</summary>
    public static Plugin Read(string folder)
    {
        folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        var name = Path.GetFileName(folder);
        try
        {
            return ReadUnsafe(folder, name);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new Plugin(name, folder, null, ModuleText.OneLine($"{folder} cannot be read: {error.Message}"), 0);
        }
    }

    private static bool LooksLikePlugin(string folder)
    {
        var name = Path.GetFileName(folder);
        return ManifestReader.NamePattern().IsMatch(name)
            && (File.Exists(Path.Combine(folder, PluginManifest.FileName))
                || (File.Exists(Path.Combine(folder, "__init__.py")) && HasPythonModule(folder))
                || File.Exists(Path.Combine(folder, "module.py")));
    }

    /// <summary>
    /// Ceph's modules import their Module class in __init__.py. A plain Python package in the same directory is not a plugin.
    /// </summary>
    private static bool HasPythonModule(string folder) => Exports(folder, "Module", ".module");

    private static bool Exports(string folder, params string[] anyOf)
    {
        var file = Path.Combine(folder, "__init__.py");
        if (Posix.TryStat(file, followLink: true) is not { IsFile: true })
        {
            return false;
        }

        try
        {
            using var reader = new StreamReader(file);
            var beginning = new char[32 * 1024];
            var text = new string(beginning, 0, reader.ReadBlock(beginning));
            return anyOf.Any(name => text.Contains(name, StringComparison.Ordinal));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return true; // The error is reported when the folder is read; sibling folders are still found.
        }
    }

    private static Plugin ReadUnsafe(string folder, string name)
    {
        var stamp = FolderStamp.Of(folder);
        if (FolderTrust.FindProblem(folder) is { } distrust)
        {
            return new Plugin(name, folder, null, ModuleText.OneLine(distrust), stamp);
        }

        var file = Path.Combine(folder, PluginManifest.FileName);
        if (!File.Exists(file))
        {
            return new Plugin(name, folder, null, null, stamp)
            {
                ServesStandby = Exports(folder, "Standby"),
                IsPartOfCeph = CephModules.Contains(folder),
            };
        }

        var (manifest, problems) = ManifestReader.ReadFile(file);
        if (manifest is null)
        {
            return new Plugin(name, folder, null, $"{file}: {string.Join("; ", problems)}", stamp);
        }

        if (manifest.Name != name)
        {
            return new Plugin(name, folder, null, $"{file}: name: '{manifest.Name}' must be the folder's name, '{name}'", stamp);
        }

        return new Plugin(name, folder, manifest, null, stamp) { ServesStandby = manifest.ServesStandby };
    }
}
