using System.Collections.Concurrent;
using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <inheritdoc cref="ILocalFiles"/>
internal sealed class LocalFiles(bool hasWorkingCopies, string packageDirectory) : ILocalFiles
{
    private const int ProbeBytes = 8192;

    private readonly ConcurrentDictionary<string, bool> _missingDataFolders = new(StringComparer.Ordinal);
    private readonly CachedCatalog _folders = new(TimeProvider.System, DirectoryEvents.Shared) // Files have the real time.
    {
        HasWorkingCopies = hasWorkingCopies,
        PackageDirectory = packageDirectory,
    };

    public IReadOnlyList<Plugin> Hidden => _folders.Hidden;

    public ImmutableSortedDictionary<string, Plugin> Scan(IReadOnlyList<string> paths, bool readsAll)
    {
        CreateMissingDataFolders();
        if (readsAll)
        {
            _folders.Clear();
        }

        return _folders.Scan(paths);
    }

    public bool NeedsScans(IReadOnlySet<string> enabled) => _folders.IsSettling || _folders.Unwatched.Any(enabled.Contains);

    public bool Exists(Plugin plugin) => Directory.Exists(plugin.Folder);

    public Plugin ReadAgain(Plugin plugin) => PluginCatalog.ReadAgain(plugin);

    public string EnsureDataFolder(string path)
    {
        // Most modules write no files, so a run starts without the directory. A later scan creates it.
        if (!PrivateFolder.TryEnsure(path))
        {
            _missingDataFolders[path] = true;
        }

        return path;
    }

    public void ProbeWrite(string folder)
    {
        if (!Directory.Exists(folder))
        {
            PrivateFolder.Ensure(folder); // The disk may have been full when the host started.
        }

        var path = Path.Combine(folder, $".probe-{Path.GetRandomFileName()}");
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose);
        RandomAccess.Write(file, new byte[ProbeBytes], fileOffset: 0);
    }

    /// <summary>Any error other than an unwritable disk fails one scan, which logs it, and is not retried.</summary>
    private void CreateMissingDataFolders()
    {
        foreach (var path in _missingDataFolders.Keys)
        {
            _missingDataFolders.TryRemove(path, out _);
            EnsureDataFolder(path);
        }
    }
}
