using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Sets the inotify watches that report a change to a folder's entries, or to a link that leads to one of them.</summary>
internal static class FolderWatch
{
    /// <summary>A larger tree would use up the user's watches.</summary>
    private const int MaxWatches = 500;

    /// <returns>False if some changes will not be reported.</returns>
    public static bool TryStart(DirectoryEvents events, IEnumerable<string> entries)
    {
        HashSet<string> watched = [];
        HashSet<string> visited = [];
        foreach (var entry in entries)
        {
            // A file needs no watch of its own, because its directory has one.
            if (Posix.TryStat(entry) is { IsDirectory: true } or { IsLink: true })
            {
                watched.Add(entry);
                AddDirectoriesOfLinks(entry);
            }
        }

        return watched.Count <= MaxWatches && watched.All(events.TryWatch);

        void AddDirectoriesOfLinks(string path)
        {
            for (; watched.Count <= MaxWatches && Path.GetDirectoryName(path) is { } directory && visited.Add(path); path = directory)
            {
                if (new FileInfo(path).LinkTarget is { } target)
                {
                    watched.Add(directory);
                    AddDirectoriesOfLinks(Path.Combine(directory, target));
                }
            }
        }
    }
}
