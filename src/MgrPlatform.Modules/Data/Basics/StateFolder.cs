using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>A host's state directory, whose content only the host's user may access.</summary>
internal static class StateFolder
{
    public const string Cache = "cache";
    public const string Data = "data";
    public const string Declarations = "declarations";
    public const string Documents = "documents";
    public const string Packages = "packages";
    public const string Plugins = "plugins";
    public const string Run = "run";

    /// <summary>Creates the directory if it is missing and the disk is writable, and returns its full path.</summary>
    /// <exception cref="IOException">Another user has created one of its subdirectories.</exception>
    public static string Prepare(string path)
    {
        path = Path.GetFullPath(path);
        try
        {
            if (!PrivateFolder.TryEnsure(path)
                && Posix.TryStat(path, followLink: true) is { OthersMayWrite: true } or { GroupMayWrite: true })
            {
                MakeSubfoldersPrivate(path); // It stays open to other users, who may have created them.
            }
        }
        catch (UnauthorizedAccessException) when (Directory.Exists(path))
        {
            // A Kubernetes volume belongs to root, and only its owner can change its mode.
            MakeSubfoldersPrivate(path);
        }

        return path;
    }

    /// <summary>Deletes a temporary file or directory if that is possible.</summary>
    public static void RemoveLeftover(string path)
    {
        try
        {
            if (Directory.Exists(path))
            {
                Directory.Delete(path, recursive: true);
            }
            else
            {
                File.Delete(path);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Its directory is already gone, or the disk is read-only. A later cleanup removes what remains.
        }
    }

    internal static void MakeSubfoldersPrivate(string path)
    {
        foreach (var name in (string[])[Cache, Data, Declarations, Documents, Packages, Plugins, Run])
        {
            var folder = Path.Combine(path, name);
            if (Posix.TryStat(folder) is { } stat && (!stat.IsDirectory || stat.Owner != Posix.EffectiveUser))
            {
                throw new IOException($"{folder} is not a directory of user {Posix.EffectiveUser}; change its owner, or remove it");
            }

            PrivateFolder.TryEnsure(folder);
        }
    }
}
