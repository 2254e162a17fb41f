using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>The files that the host writes for modules' librados clients. They are removed with the host's run folder.</summary>
internal static class RadosFiles
{
    private const string Suffix = ".rados";

    /// <summary>The folder for a module's own key. Each run has one, because a later run may not have the right to that key.</summary>
    public static string FolderOf(string runFolder, string module, int run) => Path.Combine(runFolder, $"{module}.{run}{Suffix}");

    /// <summary>Creates that folder, empty, so that a run's sandbox can get a rule for it.</summary>
    /// <param name="runDirectory">The directory of the run's socket.</param>
    public static string CreateFolder(string runDirectory) =>
        PrivateFolder.Recreate(runDirectory + Suffix); // A module that is installed again repeats its run numbers.

    /// <summary>Replaces a file atomically, because another run may be reading it.</summary>
    /// <returns>The file's path.</returns>
    public static string Write(string folder, string name, ReadOnlySpan<byte> content)
    {
        var path = Path.Combine(folder, name);
        var temporary = $"{path}.{Path.GetRandomFileName()}";
        File.WriteAllBytes(temporary, content);
        File.SetUnixFileMode(temporary, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.Move(temporary, path, overwrite: true);
        return path;
    }

    /// <summary>False after <c>--setuser</c> for a file that only root can read, and for a descriptor of the host's process.</summary>
    public static bool CanChildRead(string path)
    {
        if (path.StartsWith("/dev/", StringComparison.Ordinal) || path.StartsWith("/proc/", StringComparison.Ordinal)
            || Posix.TryStat(path, followLink: true) is not { IsFile: true })
        {
            return false;
        }

        try
        {
            File.OpenHandle(path).Dispose();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
