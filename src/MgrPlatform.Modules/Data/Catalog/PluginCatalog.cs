using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Finds plugins in the plugin paths. It keeps no state, so the host compares the results of successive scans.</summary>
public static class PluginCatalog
{
    /// <summary>The directory of the modules that are shipped with mgrp.</summary>
    public static string BundledPath { get; } = Path.Combine(AppContext.BaseDirectory, "plugins");

    /// <summary>
    /// Every plugin below the paths; of two with one name the first path's wins. A path may also be a plugin folder itself.
    /// </summary>
    public static ImmutableSortedDictionary<string, Plugin> Scan(IEnumerable<string> paths) =>
        Scan(paths, static (folder, origin) => ReadIfPlugin(folder, origin));

    /// <summary>Null for a folder that is no plugin.</summary>
    internal static Plugin? ReadIfPlugin(string folder, PluginOrigin origin, string? name = null) =>
        LooksLikePlugin(folder, origin) && Read(folder, origin, name) is var plugin && IsValidName(plugin.Name) ? plugin : null;

    /// <param name="read">Returns the same as <see cref="ReadIfPlugin"/>.</param>
    /// <param name="hidden">Receives the plugins whose name an earlier path has. If it is null, they are not read.</param>
    internal static ImmutableSortedDictionary<string, Plugin> Scan(
        IEnumerable<string> paths, Func<string, PluginOrigin, Plugin?> read, List<Plugin>? hidden = null)
    {
        var found = ImmutableSortedDictionary.CreateBuilder<string, Plugin>(StringComparer.Ordinal);
        foreach (var path in paths.Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))).Where(Directory.Exists))
        {
            var plugins = LooksLikePlugin(path, PluginOrigin.Explicit)
                ? [read(path, PluginOrigin.Explicit)]
                : Directory.EnumerateDirectories(path)
                    .Where(folder => hidden is not null || !found.ContainsKey(Path.GetFileName(folder)))
                    .Select(folder => read(folder, PluginOrigin.Discovered));
            foreach (var plugin in plugins.OfType<Plugin>())
            {
                if (!found.TryAdd(plugin.Name, plugin) && hidden?.Append(found[plugin.Name]).Any(other => AreSame(other, plugin)) == false)
                {
                    hidden.Add(plugin);
                }
            }
        }

        return found.ToImmutable();
    }

    /// <summary>Reads one plugin folder, whatever is wrong with it.</summary>
    /// <param name="name">The name that the module already has, which an edit of its manifest does not change.</param>
    public static Plugin Read(string folder, PluginOrigin origin = PluginOrigin.Discovered, string? name = null)
    {
        folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        try
        {
            name ??= origin is PluginOrigin.Discovered or PluginOrigin.Package ? null : FindDeclaredName(folder);
            var libraries = new LibraryStampBuilder();
            var plugin = ReadUnsafe(folder, name ?? Path.GetFileName(folder), origin, libraries);
            return plugin with { Origin = origin, Libraries = libraries.StampOf(plugin.Language) };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var problem = ModuleText.OneLine($"{folder} cannot be read: {error.Message}");
            return new Plugin(name ?? Path.GetFileName(folder), folder, null, problem, 0) { Origin = origin };
        }
    }

    public static bool HasPluginFiles(string folder) => HasManifest(folder)
        || (File.Exists(Path.Combine(folder, "__init__.py")) && HasPythonModule(folder))
        || File.Exists(Path.Combine(folder, "module.py"));

    internal static Plugin ReadAgain(Plugin plugin) => Read(plugin.Folder, plugin.Origin, plugin.Name);

    public static bool IsValidName(string name) => ManifestReader.NamePattern().IsMatch(name);

    /// <summary>Two plugin paths can lead to one directory.</summary>
    private static bool AreSame(Plugin one, Plugin other) =>
        one.Name == other.Name && Posix.RealPath(one.Folder) == Posix.RealPath(other.Folder);

    private static bool HasManifest(string folder) => File.Exists(Path.Combine(folder, PluginManifest.FileName));

    private static string? FindDeclaredName(string folder) =>
        HasManifest(folder) ? ManifestReader.ReadFile(Path.Combine(folder, PluginManifest.FileName)).Manifest?.Name : null;

    private static bool LooksLikePlugin(string folder, PluginOrigin origin) =>
        IsValidName(Path.GetFileName(folder)) ? HasPluginFiles(folder) : origin != PluginOrigin.Discovered && HasManifest(folder);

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

    private static Plugin ReadUnsafe(string folder, string name, PluginOrigin origin, LibraryStampBuilder libraries)
    {
        var stamp = FolderStamp.Of(folder);
        if (FolderTrust.FindProblem(folder, trustsGroup: origin == PluginOrigin.WorkingCopy, visit: libraries.Add) is { } distrust)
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

        var (manifest, problems) = ManifestReader.ReadFile(file, isPacked: origin == PluginOrigin.Package);
        if (manifest is null)
        {
            return new Plugin(name, folder, null, $"{file}: {string.Join("; ", problems)}", stamp);
        }

        if (manifest.Name != name)
        {
            var rule = origin is PluginOrigin.Discovered or PluginOrigin.Package
                ? $"be the folder's name, '{name}'"
                : $"stay '{name}' until mgrp is restarted";
            return new Plugin(name, folder, null, $"{file}: name: '{manifest.Name}' must {rule}", stamp);
        }

        var sdk = manifest.Language == PluginLanguage.DotNet ? AssemblyFile.FindSdk(Path.Combine(folder, manifest.Assembly)) : null;
        return new Plugin(name, folder, manifest, null, stamp) { ServesStandby = manifest.ServesStandby, Sdk = sdk };
    }
}
