using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <inheritdoc cref="ILocalFiles"/>
internal sealed class LocalFiles(bool hasWorkingCopies) : ILocalFiles
{
    private const int ProbeBytes = 8192;

    private readonly CachedCatalog _folders = new(TimeProvider.System, DirectoryEvents.Shared) // Files have the real time.
    {
        HasWorkingCopies = hasWorkingCopies,
    };

    public ImmutableSortedDictionary<string, Plugin> Scan(IReadOnlyList<string> paths, bool readsAll)
    {
        if (readsAll)
        {
            _folders.Clear();
        }

        return _folders.Scan(paths);
    }

    public bool NeedsScans(IReadOnlySet<string> enabled) => _folders.IsSettling || _folders.Unwatched.Any(enabled.Contains);

    public bool Exists(Plugin plugin) => Directory.Exists(plugin.Folder);

    public Plugin ReadAgain(Plugin plugin) => PluginCatalog.ReadAgain(plugin);

    public string EnsureDataFolder(string path) => PrivateFolder.Ensure(path);

    public void ProbeWrite(string folder)
    {
        var path = Path.Combine(folder, $".probe-{Path.GetRandomFileName()}");
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose);
        RandomAccess.Write(file, new byte[ProbeBytes], fileOffset: 0);
    }
}
