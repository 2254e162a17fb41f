using System.Collections.Immutable;
using System.Text;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Scans the plugin paths repeatedly, and reads a folder again only if one of its entries has changed. Checking a folder costs one
/// <c>statx</c> per entry; a directory's own entry shows added and removed files. Most checks are skipped while the kernel reports no
/// change. Not thread-safe.
/// </summary>
/// <param name="time">Compared with the times of files.</param>
internal sealed class CachedCatalog(TimeProvider time, DirectoryEvents events)
{
    /// <summary>File times are coarse, so a file that changed this recently could change again and keep its time.</summary>
    private const int SettleSeconds = 2;

    /// <summary>A folder is checked in every scan up to this many entries, in every second one up to twice as many, and so on.</summary>
    private const int EntriesPerScan = 500;

    private const int MaxInterval = 10;

    /// <summary>Every folder is checked after this long: a write through a hard link or a bind mount causes no event.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(8);

    /// <summary>An unwatched folder is read again after this long, in case its file system's times are unreliable.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMinutes(1);

    /// <summary>The names that manifests have given to explicit paths. A module keeps its name while its manifest is invalid.</summary>
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    private Dictionary<(string Path, PluginOrigin Origin), Folder> _folders = [];

    /// <summary>Explicit paths are read as <see cref="PluginOrigin.WorkingCopy"/>.</summary>
    public bool HasWorkingCopies { get; init; }

    /// <summary>The plugins below this directory are read as <see cref="PluginOrigin.Package"/>.</summary>
    public string? PackageDirectory { get; init; }

    /// <summary>How many times a folder was read instead of checked.</summary>
    public long Reads { get; private set; }

    /// <summary>How many times an entry was checked.</summary>
    public long Checks { get; private set; }

    /// <summary>A folder has just changed, or has events that the last scan did not check. Thread-safe.</summary>
    public bool IsSettling { get; private set; }

    /// <summary>The names of the plugins whose changes only a scan would find. Thread-safe.</summary>
    public IReadOnlyList<string> Unwatched { get; private set; } = [];

    /// <inheritdoc cref="ILocalFiles.Hidden"/>
    public IReadOnlyList<Plugin> Hidden { get; private set; } = [];

    /// <summary>Makes the next scan read every folder.</summary>
    public void Clear() => _folders.Clear();

    /// <inheritdoc cref="PluginCatalog.Scan(IEnumerable{string})"/>
    public ImmutableSortedDictionary<string, Plugin> Scan(IReadOnlyList<string> paths)
    {
        foreach (var path in paths)
        {
            events.TryWatch(path); // For new plugins. Each time, because the directory may have been replaced.
        }

        var eventVersion = events.ReadVersion();
        var seen = new Dictionary<(string Path, PluginOrigin Origin), Folder>(_folders.Count);
        List<Plugin> hidden = [];
        var found = PluginCatalog.Scan(paths, ReadIfChanged, hidden);
        _folders = seen;
        Hidden = hidden;
        IsSettling = seen.Values.Any(folder => folder.IsWatched is not { } watched || (watched && folder.EventVersion != eventVersion));

        // A change to a hidden directory is only reported, which is not worth frequent scans.
        Unwatched =
        [
            .. from pair in seen
            where pair.Value.IsWatched == false && !hidden.Exists(plugin => plugin.Folder == pair.Key.Path)
            select pair.Value.Plugin?.Name ?? Path.GetFileName(pair.Key.Path),
        ];
        return found;

        Plugin? ReadIfChanged(string path, PluginOrigin origin)
        {
            var key = (path, origin);
            var folder = _folders.TryGetValue(key, out var known) && IsUnchanged(known, eventVersion) ? known : Read(path, origin);
            seen[key] = folder;
            return folder.Plugin;
        }
    }

    private bool IsUnchanged(Folder folder, long eventVersion)
    {
        folder.Scans++;
        if (folder.Entries is not { } entries || (folder.IsWatched != true && time.GetElapsedTime(folder.ReadAt) >= ReadInterval))
        {
            return false;
        }

        var isQuiet = folder.IsWatched == true && folder.EventVersion == eventVersion;
        var interval = Math.Min(1 + (entries.Length / EntriesPerScan), MaxInterval);
        var isOverdue = time.GetElapsedTime(folder.CheckedAt) >= CheckInterval * (isQuiet ? interval : 1);
        if (!isOverdue && (isQuiet || folder.Scans % interval != 0))
        {
            // A directory in the folder's path can be replaced without an event. Large libraries must not delay a saved file.
            var hasEvents = folder.IsWatched == true && !isQuiet;
            return IsUnchanged(entries[0])
                && (!hasEvents || entries.Where(static entry => entry.IsSource).Take(EntriesPerScan).All(IsUnchanged));
        }

        // Before the check, so that no change is missed.
        folder.IsWatched ??= FolderWatch.TryStart(events, entries.Select(static entry => Encoding.UTF8.GetString(entry.Path[..^1])));
        folder.EventVersion = eventVersion;
        folder.CheckedAt = time.GetTimestamp();
        return Array.TrueForAll(entries, IsUnchanged);
    }

    private bool IsUnchanged(Entry entry)
    {
        Checks++;
        return Posix.VersionOf(entry.Path) == entry.Version;
    }

    private Folder Read(string path, PluginOrigin origin)
    {
        Reads++;
        var settled = time.GetUtcNow().ToUnixTimeSeconds() - SettleSeconds;
        origin = PackageDirectory is not null && Posix.IsWithin(path, PackageDirectory) ? PluginOrigin.Package : origin;
        var isExplicit = origin == PluginOrigin.Explicit;
        origin = isExplicit && HasWorkingCopies ? PluginOrigin.WorkingCopy : origin;
        var plugin = PluginCatalog.ReadIfPlugin(path, origin, isExplicit ? _names.GetValueOrDefault(path) : null);
        if (isExplicit && plugin?.Manifest is not null)
        {
            _names[path] = plugin.Name;
        }

        if (plugin?.Problem is not null)
        {
            return new Folder(plugin, null) { IsWatched = false }; // It may not be fully readable.
        }

        // Recorded after the read. Anything that has changed since the read began is too recent, and so is read again next time.
        try
        {
            List<Entry> entries = [];
            foreach (var entry in EntriesOf(path, plugin is not null))
            {
                if (entry.Version.ChangedSeconds >= settled || entries.Count >= FolderFiles.Limit)
                {
                    // A tree that is too large, or a time in the future, does not settle.
                    var willSettle = Math.Abs(entry.Version.ChangedSeconds - settled) <= 2 * SettleSeconds;
                    return new Folder(plugin, null) { IsWatched = willSettle ? null : false };
                }

                entries.Add(entry);
            }

            return new Folder(plugin, [.. entries]) { ReadAt = time.GetTimestamp() };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new Folder(plugin, null) { IsWatched = false };
        }
    }

    /// <summary>Everything that <see cref="PluginCatalog.ReadIfPlugin"/> depends on, beginning with the folder.</summary>
    private static IEnumerable<Entry> EntriesOf(string path, bool isPlugin)
    {
        Entry[] own = [Entry.Of(path), Entry.Of(Path.Combine(path, isPlugin ? ".." : "__init__.py"))];
        var files = isPlugin ? FolderFiles.Loadable(path) : [];
        return own.Concat(files.Select(static file => Entry.Of(file.Path, file.Role == FileRole.Source)));
    }

    private readonly record struct Entry(byte[] Path, Posix.FileVersion Version, bool IsSource)
    {
        public static Entry Of(string path, bool isSource = false)
        {
            var bytes = Encoding.UTF8.GetBytes(path + '\0');
            return new Entry(bytes, Posix.VersionOf(bytes), isSource);
        }
    }

    /// <param name="entries">Null if the folder must be read again in the next scan.</param>
    private sealed class Folder(Plugin? plugin, Entry[]? entries)
    {
        public Plugin? Plugin { get; } = plugin;

        public Entry[]? Entries { get; } = entries;

        public int Scans { get; set; }

        public long ReadAt { get; init; }

        public long CheckedAt { get; set; }

        /// <summary>Null before the first check.</summary>
        public bool? IsWatched { get; set; }

        /// <summary>That of <see cref="DirectoryEvents"/> before the last check.</summary>
        public long EventVersion { get; set; }
    }
}
