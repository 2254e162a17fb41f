using System.Collections.Immutable;
using System.Text.RegularExpressions;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// The one list of a plugin's files, for the watcher, the stamp, the permission check, the sandbox and the packer. A symbolic link
/// counts as what it leads to.
/// </summary>
public static partial class FolderFiles
{
    /// <summary>A folder with more files than this is not looked at further: it is no plugin.</summary>
    internal const int Limit = 20_000;

    /// <summary>A folder with more files than this, watched or not, is not loaded: scanning it would delay other modules.</summary>
    internal const int LimitOfAll = 200_000;

    private const int MaxDepth = 40;

    /// <summary>Lists each directory before its contents.</summary>
    /// <param name="includes">A directory that it leaves out is not entered.</param>
    public static IEnumerable<FolderEntry> Walk(string folder, Func<FolderEntry, bool> includes) =>
        Walk(folder, FileRole.Source, [Posix.RealPath(folder) ?? folder], includes);

    /// <summary>The entries whose change reloads the module.</summary>
    internal static IEnumerable<FolderEntry> Sources(string folder) =>
        Walk(folder, static entry => entry.Role == FileRole.Source).Take(Limit);

    /// <summary>Everything that the module could load. Each directory's contents appear once, however many links lead to it.</summary>
    internal static IEnumerable<FolderEntry> Loadable(string folder)
    {
        HashSet<string?> entered = [];
        return Walk(
            folder,
            FileRole.Source,
            [Posix.RealPath(folder) ?? folder],
            includes: static entry => entry.Role > FileRole.Unrelated,
            enters: entry => !IsVirtualEnvironment(entry.Path) && entered.Add(entry.RealPath));
    }

    internal static bool IsCodeName(ReadOnlySpan<char> name) => CodeFile().IsMatch(name);

    /// <param name="ancestors">The real paths of the directories that are being listed, ending with this one.</param>
    private static IEnumerable<FolderEntry> Walk(
        string directory, FileRole role, ImmutableArray<string> ancestors, Func<FolderEntry, bool> includes,
        Func<FolderEntry, bool>? enters = null)
    {
        foreach (var info in new DirectoryInfo(directory).EnumerateFileSystemInfos())
        {
            var stat = Posix.TryStat(info.FullName);
            var isLink = stat is { IsLink: true };
            var real = isLink ? Posix.RealPath(info.FullName) : Path.Join(ancestors[^1], info.Name);
            var own = RoleOf(info);
            var entry = new FolderEntry(info.FullName, real, info is DirectoryInfo, isLink)
            {
                Stat = stat,
                IsLoop = isLink && real is not null && ancestors.Any(ancestor => Posix.IsWithin(ancestor, real)),
                Role = own < role ? own : role,
            };
            if (!includes(entry))
            {
                continue;
            }

            yield return entry;
            if (entry is { IsDirectory: true, IsLoop: false, RealPath: { } target } && ancestors.Length < MaxDepth
                && enters?.Invoke(entry) != false)
            {
                foreach (var inner in Walk(entry.Path, entry.Role, ancestors.Add(target), includes, enters))
                {
                    yield return inner;
                }
            }
        }
    }

    private static FileRole RoleOf(FileSystemInfo entry) => entry switch
    {
        { Name: ".git" or [.., '~'] } => FileRole.Unrelated,
        FileInfo when UnrelatedFile().IsMatch(entry.Name) => FileRole.Unrelated,
        { Name: ['.', ..] or "__pycache__" } => FileRole.Local,

        // The directory itself is checked, or a user who can write to one could exempt it by adding the marker.
        DirectoryInfo when IsVirtualEnvironment(entry.FullName) => FileRole.Local,
        { Name: "node_modules" or "site-packages" or "obj" or "artifacts" } => FileRole.Generated,
        _ => FileRole.Source,
    };

    private static bool IsVirtualEnvironment(string directory) => File.Exists(Path.Join(directory, "pyvenv.cfg"));

    [GeneratedRegex(@"^(plugin|package)\.json$|\.(py|so|[cm]?[jt]s|node|wasm|dll|cs|csproj|props|targets|resx|sh)$")]
    private static partial Regex CodeFile();

    /// <summary>Of Emacs, Vim, nano, JetBrains and other editors, of <c>patch</c>, logs with their rotations, and packages.</summary>
    [GeneratedRegex("""
        ^( \#.*\# | \.\#.* | 4913 | nohup\.out )$
        | ( \.(sw[opx]|kate-swp|tmp|bak|save(\.[0-9]+)?|orig|rej|mgrp) | ___jb_(tmp|old)___ | \.log([.-][0-9-]+)?(\.gz)? )$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex UnrelatedFile();
}
