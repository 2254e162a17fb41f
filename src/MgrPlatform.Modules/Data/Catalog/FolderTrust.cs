using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Code that runs as the manager, and the settings that a sidecar obeys, must be writable only by the process's user and root.
/// As in ssh, a group may write only when it is its owner's private one (same number).
/// </summary>
public static class FolderTrust
{
    /// <summary>Describes which other users can change a file or a directory's entries; null if none can.</summary>
    /// <param name="isParent">Only the entries that exist matter, so the sticky bit protects them.</param>
    public static string? FindOtherWriter(string path, bool isParent = false) =>
        FindWriter(path, Posix.TryStat(path), isParent, trustedOwner: 0)?.Description;

    /// <summary>Why a folder is not to be trusted, with what to do; null when it is.</summary>
    /// <param name="installation">The executable's directory. Its owner could replace the executable, and so may own its plugins.</param>
    /// <param name="visit">Gets each entry, which saves the caller a second walk through large libraries.</param>
    internal static string? FindProblem(
        string folder, int maxFiles = FolderFiles.LimitOfAll, string? installation = null, bool trustsGroup = false,
        Action<FolderEntry>? visit = null)
    {
        if (Posix.TryStat(folder) is { IsLink: true })
        {
            folder = Posix.RealPath(folder) ?? folder; // What counts is who may write where the code is.
        }

        installation ??= AppContext.BaseDirectory;
        var parent = Path.GetDirectoryName(folder);
        var isBundled = parent == Path.Combine(installation, "plugins");
        var trustedOwner = isBundled ? Posix.TryStat(installation, followLink: true)?.Owner : null;
        var seen = 0;
        foreach (var (path, stat) in ListPaths())
        {
            if (++seen > maxFiles)
            {
                return $"{folder} has more than {maxFiles} files, too many for a plugin; keep data in the module's data directory";
            }

            if (FindWriter(path, stat, isParent: path == parent, trustedOwner ?? 0, trustsGroup) is { } writer)
            {
                return $"{writer.Description}, who could change what the manager runs; {writer.Remedy}";
            }
        }

        return null;

        IEnumerable<(string Path, Posix.FileStat? Stat)> ListPaths()
        {
            if (parent is not null)
            {
                yield return (parent, Posix.TryStat(parent));
            }

            yield return (folder, Posix.TryStat(folder));
            foreach (var entry in FolderFiles.Loadable(folder))
            {
                visit?.Invoke(entry);
                yield return (entry.Path, entry.Stat);
            }
        }
    }

    private static Writer? FindWriter(string path, Posix.FileStat? status, bool isParent, uint trustedOwner, bool trustsGroup = false)
    {
        if (status is not { } stat)
        {
            return null; // It was deleted meanwhile, so it cannot be loaded either.
        }

        // A link has no permissions of its own, what it leads to has.
        if (stat.IsLink && IsTrusted(stat.Owner))
        {
            if (Posix.TryStat(path, followLink: true) is not { } target)
            {
                return null;
            }

            stat = target;
        }

        if (!IsTrusted(stat.Owner))
        {
            return new Writer($"{path} belongs to user {stat.Owner}", "'chown' it to root or to the manager's user");
        }

        if (isParent && stat.IsSticky)
        {
            return null; // In a folder such as /tmp only owners may replace their files.
        }

        if (stat.OthersMayWrite || (stat.GroupMayWrite && stat.Group != stat.Owner && !trustsGroup))
        {
            if (IsKubernetesVolume(path))
            {
                return null;
            }

            var who = stat.OthersMayWrite ? "anybody" : $"group {stat.Group}";
            return new Writer($"{path} can be written by {who}", "'chmod go-w' it");
        }

        return null;

        bool IsTrusted(uint owner) => owner == 0 || owner == Posix.EffectiveUser || owner == trustedOwner;
    }

    /// <summary>The kubelet gives a ConfigMap's directory mode 777, and mounts it read-only from a directory of root.</summary>
    private static bool IsKubernetesVolume(string path) =>
        Posix.TryStat(Path.Combine(path, "..data")) is { IsLink: true, Owner: 0 } && Posix.IsMountedReadOnly(path);

    private sealed record Writer(string Description, string Remedy);
}
