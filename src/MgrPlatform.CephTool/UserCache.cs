namespace MgrPlatform.CephTool;

/// <summary>Where mgrp keeps for a user what may be deleted at any time.</summary>
public static class UserCache
{
    /// <summary>Null for a user without a home.</summary>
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
