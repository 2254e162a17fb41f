using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Computes a <see cref="LibraryStamp"/> from a plugin's entries. Each directory must directly precede its contents.</summary>
internal sealed class LibraryStampBuilder
{
    private readonly Dictionary<PluginLanguage, LibraryStamp> _stamps = [];
    private (string Prefix, PluginLanguage Language)? _directory;

    /// <summary>The libraries of another language, such as those that build a web page, are not loaded by the module.</summary>
    public LibraryStamp StampOf(PluginLanguage language) => _stamps.GetValueOrDefault(language);

    public void Add(FolderEntry entry)
    {
        if (_directory is not var (prefix, language) || !entry.Path.StartsWith(prefix, StringComparison.Ordinal))
        {
            _directory = entry switch
            {
                { Role: FileRole.Generated, Name: "site-packages" } => (entry.Path + "/", PluginLanguage.Python),
                { Role: FileRole.Generated, Name: "node_modules" } => (entry.Path + "/", PluginLanguage.JavaScript),
                _ => null,
            };
            return;
        }

        var path = entry.Path.AsSpan(prefix.Length);
        if (entry is { IsDirectory: true, IsLink: false } || path.Contains("__pycache__/", StringComparison.Ordinal))
        {
            return;
        }

        // The order of a directory listing may differ, so the hashes are added up.
        var hash = HashOf(entry);
        var stamp = StampOf(language);
        _stamps[language] = new LibraryStamp(stamp.Code + (IsCode(entry, path) ? hash : 0), stamp.All + hash);
    }

    private static int HashOf(FolderEntry entry)
    {
        // A directory's version would change with every cache file in it, so a link to one counts only by where it leads.
        if (entry.IsDirectory)
        {
            return HashCode.Combine(entry.Path, entry.RealPath);
        }

        var version = (entry.IsLink ? Posix.TryStat(entry.Path, followLink: true) : entry.Stat)?.Version ?? default;
        return HashCode.Combine(entry.Path, version.Inode, version.Size, version.ChangedSeconds, version.ChangedNanoseconds);
    }

    private static bool IsCode(FolderEntry entry, ReadOnlySpan<char> path)
    {
        // Hidden directories hold caches, except the one in which pnpm keeps the libraries.
        var isInstalled = entry.Role == FileRole.Generated || path.StartsWith(".pnpm/", StringComparison.Ordinal);
        return isInstalled
            && (entry.IsDirectory || FolderFiles.IsCodeName(Path.GetFileName(path)) || path.EndsWith(".pth", StringComparison.Ordinal));
    }
}
