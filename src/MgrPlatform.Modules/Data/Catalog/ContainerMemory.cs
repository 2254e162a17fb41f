using System.Globalization;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>One cgroup that has a memory limit.</summary>
/// <param name="UsedBytes">What the kernel cannot reclaim. That includes files in /dev/shm, but not the file cache.</param>
internal readonly record struct CgroupMemory(long LimitBytes, long UsedBytes)
{
    /// <summary>The part of the limit that is kept free, because processes grow between two measurements.</summary>
    public long ReserveBytes => Math.Min(LimitBytes / 10, 1L << 30);

    /// <summary>How much more may be used before the reserve is touched; negative when it has been.</summary>
    public long MarginBytes => LimitBytes - ReserveBytes - UsedBytes;
}

/// <summary>Reads the memory limits of this process's cgroup and its ancestors, in cgroup v1 or v2.</summary>
/// <param name="membershipFile">Has the format of /proc/self/cgroup.</param>
internal sealed class ContainerMemory(string membershipFile, string mount)
{
    /// <summary>A runner needs about this much to start.</summary>
    private const int MinDefaultMib = 128;

    /// <summary>cgroup v1 shows the absence of a limit as a number close to 2^63.</summary>
    private const long NoLimit = 1L << 62;

    public static ContainerMemory Own { get; } = new("/proc/self/cgroup", "/sys/fs/cgroup");

    private static long? LimitAtStart { get; } = Own.ReadLimit();

    /// <summary>Lowers a default limit to half of the cgroup's limit. The other half is for the manager and the other modules.</summary>
    public static int Fit(int defaultMib) => Fit(defaultMib, LimitAtStart);

    public static int Fit(int defaultMib, long? limitBytes) =>
        limitBytes is { } bytes ? (int)Math.Clamp(bytes / 2 >> 20, MinDefaultMib, defaultMib) : defaultMib;

    /// <summary>The lowest limit; null when there is none.</summary>
    public long? ReadLimit() => FindGroups().Min(static group => group.ReadLimit());

    /// <summary>The cgroup that is closest to its limit; null when none has a limit and a readable usage.</summary>
    public CgroupMemory? ReadTightest() => FindGroups().Select(static group => group.Read()).MinBy(static memory => memory?.MarginBytes);

    private IEnumerable<Group> FindGroups()
    {
        foreach (var line in ReadText(membershipFile).Split('\n'))
        {
            if (line.Split(':', 3) is not [_, var controllers, var own]
                || (controllers.Length > 0 && !controllers.Split(',').Contains("memory")))
            {
                continue;
            }

            // A container may see only its own part of the tree, mounted as the root, so the root is tried too.
            var isV2 = controllers.Length == 0;
            for (var path = own; path is not null; path = Path.GetDirectoryName(path))
            {
                yield return new Group(isV2 ? $"{mount}{path}" : $"{mount}/memory{path}", isV2);
            }
        }
    }

    private static long? ParseNumber(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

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

    private sealed record Group(string Folder, bool IsV2)
    {
        public long? ReadLimit() => ReadNumber(IsV2 ? "memory.max" : "memory.limit_in_bytes") is < NoLimit and var bytes ? bytes : null;

        public CgroupMemory? Read() => ReadLimit() is { } limit && ReadUsed() is { } used ? new CgroupMemory(limit, used) : null;

        private long? ReadNumber(string file) => ParseNumber(ReadText(Path.Combine(Folder, file)));

        /// <summary>The kernel counts files in memory, such as those in /dev/shm, as anonymous pages in these fields.</summary>
        private long? ReadUsed()
        {
            var lines = ReadText(Path.Combine(Folder, "memory.stat")).Split('\n');
            long? Field(string name) => Array.Find(lines, line => line.StartsWith($"{name} ", StringComparison.Ordinal)) is { } found
                ? ParseNumber(found[name.Length..])
                : null;

            // The total of cgroup v1 is not used, because it includes kernel caches whose size v1 does not show.
            return IsV2
                ? ReadNumber("memory.current") - Field("active_file") - Field("inactive_file") - (Field("slab_reclaimable") ?? 0)
                : Field("total_active_anon") + Field("total_inactive_anon") + Field("total_unevictable");
        }
    }
}
