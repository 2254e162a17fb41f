using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>Folders that only the manager's user may access.</summary>
internal static class PrivateFolder
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Creates the directory if necessary, ensures that it is private, and returns its path.</summary>
    public static string Ensure(string path)
    {
        Directory.CreateDirectory(path, Mode);

        // A read-only file system refuses even a chmod that would change nothing.
        if (File.GetUnixFileMode(path) != Mode)
        {
            File.SetUnixFileMode(path, Mode);
        }

        return path;
    }

    /// <summary>Like <see cref="Ensure"/>, but first deletes the directory with all that it contains.</summary>
    public static string Recreate(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }

        return Ensure(path);
    }

    /// <summary>Like <see cref="Ensure"/>, for a directory that the caller can do without.</summary>
    /// <returns>False if that needs a write, and the disk is full or read-only.</returns>
    public static bool TryEnsure(string path)
    {
        try
        {
            Ensure(path);
            return true;
        }
        catch (IOException error) when (Posix.IsDiskUnwritable(error))
        {
            return false;
        }
    }
}
