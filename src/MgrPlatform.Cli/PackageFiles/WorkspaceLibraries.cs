using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.PackageFiles;

/// <summary>Finds what a package would contain of the libraries that are installed outside a plugin's directory.</summary>
internal static class WorkspaceLibraries
{
    /// <returns>Files and whole directories, without symbolic links.</returns>
    public static IEnumerable<string> Find(Plugin plugin)
    {
        HashSet<string> paths = new(StringComparer.Ordinal);
        if (plugin.Language != PluginLanguage.JavaScript)
        {
            return paths;
        }

        try
        {
            var own = Posix.RealPath(plugin.Folder) ?? plugin.Folder;
            var ignored = IgnoreFile.Read(plugin.Folder);
            var files = new FileSet();
            new NodeLibraries(plugin.Folder, files, ignored, new DefaultExclusions(ignored)).Visit((folder, below, isLeftOut) =>
            {
                files.Sources[below] = folder; // The limit on files then also ends the search.

                // A link in node_modules can lead anywhere, and only a package.json shows that its target is a library.
                if (!Posix.IsWithin(folder, own) && File.Exists(Path.Combine(folder, "package.json")))
                {
                    paths.UnionWith(Cover(folder, below, isLeftOut, isDeep: NodeLibraries.IsAuthors(folder)));
                }
            });
        }
        catch (Exception error) when (error is CommandLineException or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"mgrp: {plugin.Name}: warning: cannot list its libraries for the sandbox: {error.Message}");
        }

        return paths;
    }

    /// <summary>A sandbox rule has no exceptions, so a directory with an excluded file is replaced by its other entries.</summary>
    /// <param name="isDeep">False for an installed library, whose thousands of files are public and would slow every reload.</param>
    private static List<string> Cover(string folder, string below, Func<string, FolderEntry, bool> isLeftOut, bool isDeep)
    {
        List<string> paths = [];
        var isWhole = true;
        foreach (var entry in FolderFiles.Walk(folder, entry => Path.GetDirectoryName(entry.Path) == folder))
        {
            var path = $"{below}/{entry.Name}";
            if (isLeftOut(path, entry))
            {
                isWhole = false;
            }
            else if (!entry.IsLink)
            {
                var inner = entry.IsDirectory && isDeep ? Cover(entry.Path, path, isLeftOut, isDeep) : [entry.Path];
                isWhole &= inner is [var only] && only == entry.Path;
                paths.AddRange(inner);
            }
        }

        return isWhole ? [folder] : paths;
    }
}
