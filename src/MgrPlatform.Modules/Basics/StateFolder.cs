using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Basics;

/// <summary>A host's state directory, whose content only the host's user may access.</summary>
internal static class StateFolder
{
    public const string Data = "data";
    public const string Declarations = "declarations";
    public const string Documents = "documents";
    public const string Packages = "packages";
    public const string Plugins = "plugins";
    public const string Run = "run";

    /// <summary>Creates the directory if it is missing, and returns its full path.</summary>
    /// <exception cref="IOException">Another user has created one of its subdirectories.</exception>
    public static string Prepare(string path)
    {
        path = Path.GetFullPath(path);
        try
        {
            PrivateFolder.Ensure(path);
        }
        catch (UnauthorizedAccessException) when (Directory.Exists(path))
        {
            // A Kubernetes volume belongs to root, and only its owner can change its mode.
            MakeSubfoldersPrivate(path);
        }

        return path;
    }

    internal static void MakeSubfoldersPrivate(string path)
    {
        foreach (var name in (string[])[Data, Declarations, Documents, Packages, Plugins, Run])
        {
            var folder = Path.Combine(path, name);
            if (Posix.TryStat(folder) is { } stat && (!stat.IsDirectory || stat.Owner != Posix.EffectiveUser))
            {
                throw new IOException($"{folder} is not a directory of user {Posix.EffectiveUser}; change its owner, or remove it");
            }

            PrivateFolder.Ensure(folder);
        }
    }
}
