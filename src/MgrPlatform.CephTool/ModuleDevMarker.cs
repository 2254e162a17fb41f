using System.Security.Cryptography;
using System.Text;

namespace MgrPlatform.CephTool;

/// <summary>
/// Records that <c>module dev</c> has run in a directory. Its cluster leaves nothing there, and the commands that were meant for it must
/// not reach another cluster after it has stopped.
/// </summary>
public static class ModuleDevMarker
{
    public static void Write(string workingDirectory)
    {
        try
        {
            if (PathOf(workingDirectory) is { } path)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                File.WriteAllText(path, workingDirectory);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Without a writable cache, commands do not find the running cluster either.
        }
    }

    /// <summary>The directories, from the working directory upwards, in which <c>module dev</c> has run, with their markers.</summary>
    public static List<(string Directory, string Marker)> FindAll(string workingDirectory) =>
    [
        .. from directory in ClusterDirectory.SelfAndParents(workingDirectory)
           let marker = PathOf(directory)
           where File.Exists(marker)
           select (directory, marker!),
    ];

    private static string? PathOf(string workingDirectory) => UserCache.Folder is { } cache
        ? Path.Combine(cache, "module-dev-used", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(workingDirectory)), 0, 8))
        : null;
}
