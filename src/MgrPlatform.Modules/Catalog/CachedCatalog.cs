using System.Collections.Immutable;
using System.Text;
using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <summary>
/// Scans the plugin paths repeatedly, and reads a folder again only if one of its entries has changed. An unchanged folder costs one
/// <c>statx</c> per entry; a directory's own entry shows added and removed files. Not thread-safe.
/// </summary>
/// <param name="time">Compared with the times of files.</param>
internal sealed class CachedCatalog(TimeProvider time)
{
    /// <summary>File times are coarse, so a file that changed this recently could change again and keep its time.</summary>
    private const int SettleSeconds = 2;

    /// <summary>A folder is checked in every scan up to this many entries, in every second one up to twice as many, and so on.</summary>
    private const int EntriesPerScan = 500;

    private const int MaxInterval = 10;

    /// <summary>Every folder is read again after this many scans, in case the file system's times cannot be relied on.</summary>
    private const int ScansPerRead = 120;

    private Dictionary<string, Folder> _folders = new(StringComparer.Ordinal);

    /// <summary>How many times a folder was read instead of checked.</summary>
    public long Reads { get; private set; }

    /// <summary>Makes the next scan read every folder.</summary>
    public void Clear() => _folders.Clear();

    /// <inheritdoc cref="PluginCatalog.Scan(IEnumerable{string})"/>
    public ImmutableSortedDictionary<string, Plugin> Scan(IEnumerable<string> paths)
    {
        var seen = new Dictionary<string, Folder>(_folders.Count, StringComparer.Ordinal);
        var found = PluginCatalog.Scan(paths, path =>
        {
            var folder = _folders.TryGetValue(path, out var known) && known.IsUnchanged() ? known : Read(path);
            seen[path] = folder;
            return folder.Plugin;
        });
        _folders = seen;
        return found;
    }

    private Folder Read(string path)
    {
        Reads++;
        var settled = time.GetUtcNow().ToUnixTimeSeconds() - SettleSeconds;
        var plugin = PluginCatalog.ReadIfPlugin(path);
        if (plugin?.Problem is not null)
        {
            return new Folder(plugin, null); // It may not be fully readable.
        }

        // Recorded after the read. Anything that has changed since the read began is too recent, and so is read again next time.
        try
        {
            List<Entry> entries = [];
            foreach (var entry in EntriesOf(path, plugin is not null).Select(Entry.Of))
            {
                if (entry.Version.ChangedSeconds >= settled || entries.Count >= FolderFiles.Limit)
                {
                    return new Folder(plugin, null);
                }

                entries.Add(entry);
            }

            return new Folder(plugin, [.. entries]);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new Folder(plugin, null);
        }
    }

    /// <summary>Everything that <see cref="PluginCatalog.ReadIfPlugin"/> depends on.</summary>
    private static IEnumerable<string> EntriesOf(string path, bool isPlugin)
    {
        string[] own = [path, Path.Combine(path, "..")];
        return isPlugin
            ? own.Concat(FolderFiles.EnumerateAll(path).Select(static entry => entry.FullName))
            : [path, Path.Combine(path, "__init__.py")];
    }

    private readonly record struct Entry(byte[] Path, Posix.FileVersion Version)
    {
        public static Entry Of(string path)
        {
            var bytes = Encoding.UTF8.GetBytes(path + '\0');
            return new Entry(bytes, Posix.VersionOf(bytes));
        }
    }

    /// <param name="entries">Null if the folder must be read again in the next scan.</param>
    private sealed class Folder(Plugin? plugin, Entry[]? entries)
    {
        private int _scans;

        public Plugin? Plugin { get; } = plugin;

        public bool IsUnchanged()
        {
            if (entries is null || ++_scans >= ScansPerRead)
            {
                return false;
            }

            var interval = Math.Min(1 + (entries.Length / EntriesPerScan), MaxInterval);
            return _scans % interval != 0 || Array.TrueForAll(entries, static entry => Posix.VersionOf(entry.Path) == entry.Version);
        }
    }
}
