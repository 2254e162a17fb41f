using System.Text;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A number that changes when a file of a folder is added, removed, replaced or written.</summary>
internal static class FolderStamp
{
    /// <summary>The stamp of a folder without any source file.</summary>
    public const ulong Empty = 0;

    /// <remarks>TypeScript that the plugin's build script compiles does not count: only the build's output changes what runs.</remarks>
    public static ulong Of(string folder)
    {
        var (sources, others) = Sum(folder);
        return sources != 0 && TypeScriptProject.IsCompiled(folder) ? others : others + sources;
    }

    /// <summary>The stamps of the TypeScript sources, and of all other files.</summary>
    public static (ulong Sources, ulong Others) Sum(string folder)
    {
        // The order of a directory listing may differ, so the files' hashes are added up.
        ulong sources = 0;
        ulong others = 0;
        foreach (var file in FolderFiles.Sources(folder).Where(static entry => !entry.IsDirectory))
        {
            var hash = HashOf(file.Path);
            if (TypeScriptProject.IsSource(file.Name))
            {
                sources += hash;
            }
            else
            {
                others += hash;
            }
        }

        return (sources, others);
    }

    /// <summary>For the log. It shows the cause if a module keeps reloading because it writes into its own folder.</summary>
    public static string NameNewest(string folder)
    {
        try
        {
            var files = FolderFiles.Sources(folder).Where(static entry => !entry.IsDirectory);
            return files.MaxBy(static file => File.GetLastWriteTimeUtc(file.RealPath ?? file.Path)) is { } newest
                ? ModuleText.OneLine(Path.GetRelativePath(folder, newest.Path))
                : "none";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "unknown";
        }
    }

    /// <summary>FNV-1a. It has the inode and its change time, because a reproducible build keeps the modification time.</summary>
    private static ulong HashOf(string file)
    {
        const ulong Prime = 1099511628211UL;
        var hash = 14695981039346656037UL;
        var path = Encoding.UTF8.GetBytes(file + '\0');
        foreach (var part in path)
        {
            hash = (hash ^ part) * Prime;
        }

        var version = Posix.VersionOf(path);
        var modified = (ulong)File.GetLastWriteTimeUtc(file).Ticks;
        foreach (var part in (ulong[])[version.Inode, version.Size, (ulong)version.ChangedSeconds, version.ChangedNanoseconds, modified])
        {
            hash = (hash ^ part) * Prime;
        }

        return hash;
    }
}
