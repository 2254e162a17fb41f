namespace MgrPlatform.CephTool;

/// <summary>
/// Records the directories of running processes in the user's cache, so that other commands find them. A record is valid only while
/// its process runs, so a killed process leaves no misleading record.
/// </summary>
public sealed class DirectoryPointers(string kind)
{
    /// <summary>The clusters of <c>module dev</c>, by the directory in which it was started, which may be the plugin's own.</summary>
    public static DirectoryPointers ModuleDev { get; } = new("module-dev");

    /// <summary>The sidecars, by the fsid of their cluster.</summary>
    public static DirectoryPointers Sidecars { get; } = new("sidecars");

    /// <summary>The directories of this cluster's sidecars, and those of all sidecar services, whose cluster is not recorded.</summary>
    public static IEnumerable<string> FindSidecars(string fsid)
    {
        const string ServiceDirectories = "/var/lib/mgrp-sidecar"; // Of mgrp-sidecar@.service.
        var services = Directory.Exists(ServiceDirectories)
            ? Directory.GetDirectories(ServiceDirectories, "*", new EnumerationOptions { IgnoreInaccessible = true })
            : [];
        return Sidecars.Follow(fsid).Union(services);
    }

    /// <returns>An object that deletes the record when it is disposed; null if the record cannot be written.</returns>
    public IDisposable? Raise(string key, string directory)
    {
        try
        {
            if (Folder is null)
            {
                return null;
            }

            var path = Path.Combine(Directory.CreateDirectory(Folder).FullName, $"{Environment.ProcessId}");
            File.WriteAllText(path, $"{key}\0{directory}");
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 0, FileOptions.DeleteOnClose);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public List<string> Follow(string key)
    {
        try
        {
            return (Directory.Exists(Folder) ? Directory.GetFiles(Folder) : [])
                .Where(static path => Directory.Exists($"/proc/{Path.GetFileName(path)}"))
                .Select(static path => File.ReadAllText(path).Split('\0'))
                .Where(record => record is [var from, var to] && from == key && Directory.Exists(to))
                .Select(static record => record[1])
                .ToList();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private string? Folder => UserCache.Folder is { } cache ? Path.Combine(cache, kind) : null;
}
