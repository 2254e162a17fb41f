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

    /// <returns>The marker's file, or null if there is none.</returns>
    public static string? Find(string workingDirectory) => PathOf(workingDirectory) is { } path && File.Exists(path) ? path : null;

    private static string? PathOf(string workingDirectory) => UserCache.Folder is { } cache
        ? Path.Combine(cache, "module-dev-used", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(workingDirectory)), 0, 8))
        : null;
}
