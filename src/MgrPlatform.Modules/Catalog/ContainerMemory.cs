using System.Globalization;

namespace MgrPlatform.Modules.Catalog;

/// <summary>
/// The memory limit of the manager's cgroup. A module must reach its own limit before the cgroup is full, or the kernel may kill the
/// manager instead of the module.
/// </summary>
internal static class ContainerMemory
{
    /// <summary>A runner needs about this much to start.</summary>
    private const int MinDefaultMib = 128;

    private static readonly long? LimitBytes = ReadLimit("/proc/self/cgroup", "/sys/fs/cgroup");

    /// <summary>Lowers a default limit to half of the cgroup's limit. The other half is for the manager and the other modules.</summary>
    public static int Fit(int defaultMib) => Fit(defaultMib, LimitBytes);

    public static int Fit(int defaultMib, long? limitBytes) =>
        limitBytes is { } bytes ? (int)Math.Clamp(bytes / 2 >> 20, MinDefaultMib, defaultMib) : defaultMib;

    /// <summary>The lowest limit of the process's cgroup and its ancestors, in cgroup v1 or v2. Null when there is none.</summary>
    public static long? ReadLimit(string membershipFile, string mount) => ReadText(membershipFile).Split('\n')
        .SelectMany(line => LimitFiles(line, mount))
        .Min(static file => long.TryParse(ReadText(file), CultureInfo.InvariantCulture, out var bytes) ? bytes : (long?)null);

    private static IEnumerable<string> LimitFiles(string membership, string mount)
    {
        if (membership.Split(':', 3) is not [_, var controllers, var group]
            || (controllers.Length > 0 && !controllers.Split(',').Contains("memory")))
        {
            yield break;
        }

        // A container may see only its own part of the tree, mounted as the root, so the root is tried too.
        for (var path = group; path is not null; path = Path.GetDirectoryName(path))
        {
            yield return controllers.Length == 0 ? $"{mount}{path}/memory.max" : $"{mount}/memory{path}/memory.limit_in_bytes";
        }
    }

    private static string ReadText(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
