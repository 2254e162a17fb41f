using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The files on a manager's own disks that decide whether a module can run. The life cycle's simulation replaces them.</summary>
internal interface ILocalFiles
{
    /// <summary>The plugins that the last scan left out, because an earlier path has one of the same name.</summary>
    IReadOnlyList<Plugin> Hidden { get; }

    /// <summary>The plugins below the paths. Only one thread may scan at a time; the other members are thread-safe.</summary>
    /// <param name="readsAll">Also reads the directories that seem unchanged.</param>
    ImmutableSortedDictionary<string, Plugin> Scan(IReadOnlyList<string> paths, bool readsAll);

    /// <summary>A change is in progress, or the kernel would not report one to an enabled module.</summary>
    bool NeedsScans(IReadOnlySet<string> enabled);

    bool Exists(Plugin plugin);

    Plugin ReadAgain(Plugin plugin);

    /// <returns>The path.</returns>
    string EnsureDataFolder(string path);

    /// <summary>Writes and deletes a small file in a directory, and throws if that fails.</summary>
    void ProbeWrite(string folder);
}
