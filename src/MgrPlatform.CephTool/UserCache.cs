namespace MgrPlatform.CephTool;

/// <summary>The user's mgrp cache directory, whose content may be deleted at any time.</summary>
public static class UserCache
{
    /// <summary>Null if the user has no home directory.</summary>
    public static string? Folder
    {
        get
        {
            var cache = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } set
                ? set
                : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
            return Path.IsPathRooted(cache) ? Path.Combine(cache, "mgrp") : null;
        }
    }
}
