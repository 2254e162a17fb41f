namespace MgrPlatform.CephTool;

/// <summary>
/// Records which cluster belongs to the directory in which <c>module dev</c> was started. The record is in the user's cache,
/// because that directory may be the plugin's own. It is valid only while its process runs, so a killed process leaves no
/// misleading record.
/// </summary>
public static class DevClusterPointer
{
    /// <returns>An object that deletes the record when it is disposed; null if the record cannot be written.</returns>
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
