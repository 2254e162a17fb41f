namespace MgrPlatform.CephTool;

/// <summary>
/// Leads from the folder in which <c>module dev</c> was started to its cluster. It stands in the user's own cache, for that folder may be
/// the plugin's, and counts only while its process lives: one that was killed misleads nobody.
/// </summary>
public static class DevClusterPointer
{
    /// <returns>Null when there is no place for it.</returns>
    public static IDisposable? Raise(string workingDirectory, string cluster)
    {
        try
        {
            if (Folder is null)
            {
                return null;
            }

            var path = Path.Combine(Directory.CreateDirectory(Folder).FullName, $"{Environment.ProcessId}");
            File.WriteAllText(path, $"{workingDirectory}\0{cluster}");
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 0, FileOptions.DeleteOnClose);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static string? Follow(string workingDirectory)
    {
        try
        {
            return (Directory.Exists(Folder) ? Directory.GetFiles(Folder) : [])
                .Where(static path => Directory.Exists($"/proc/{Path.GetFileName(path)}"))
                .Select(static path => File.ReadAllText(path).Split('\0'))
                .FirstOrDefault(sign => sign is [var from, var to] && from == workingDirectory && Directory.Exists(to))?[1];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string? Folder => UserCache.Folder is { } cache ? Path.Combine(cache, "module-dev") : null;
}
