namespace MgrPlatform.Modules.Basics;

/// <summary>Folders that only the manager's user may access.</summary>
internal static class PrivateFolder
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Creates the directory if necessary, ensures that it is private, and returns its path.</summary>
    public static string Ensure(string path)
    {
        Directory.CreateDirectory(path, Mode);
        File.SetUnixFileMode(path, Mode);
        return path;
    }
}
