namespace MgrPlatform.Modules.Catalog;

/// <summary>A number that changes when a file of a folder is added, removed, replaced or written.</summary>
internal static class FolderStamp
{
    /// <remarks>TypeScript that the plugin's build script compiles does not count: only the build's output changes what runs.</remarks>
    public static ulong Of(string folder)
    {
        var (sources, others) = Sum(folder);
        return sources != 0 && TypeScriptProject.IsCompiled(folder) ? others : others + sources;
    }

    /// <summary>The stamps of the TypeScript sources and of all other files.</summary>
    public static (ulong Sources, ulong Others) Sum(string folder)
    {
        // FNV-1a over name, length and time of each file; the order of a directory listing may differ, so the files are added up.
        ulong sources = 0;
        ulong others = 0;
        foreach (var entry in FolderFiles.Enumerate(folder))
        {
            if (entry is not FileInfo file)
            {
                continue;
            }

            var hash = 14695981039346656037UL;
            foreach (var character in file.FullName)
            {
                hash = (hash ^ character) * 1099511628211UL;
            }

            hash = (hash ^ (ulong)Length(file)) * 1099511628211UL;
            hash = (hash ^ (ulong)file.LastWriteTimeUtc.Ticks) * 1099511628211UL;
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

    private static long Length(FileInfo file) => file.Exists ? file.Length : 0; // An editor may have just renamed it away.
}
