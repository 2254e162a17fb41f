using System.Diagnostics;
using System.Globalization;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Kit;

/// <summary>A memory cgroup below the test's own. No existing cgroup is changed.</summary>
internal sealed class ChildCgroup(string folder, bool isV2) : IAsyncDisposable
{
    /// <summary>How many of its processes the kernel has killed for lack of memory.</summary>
    public int OomKills => int.Parse(
        File.ReadLines(Path.Combine(folder, isV2 ? "memory.events" : "memory.oom_control"))
            .Select(static line => line.Split(' ')).Single(static words => words[0] == "oom_kill")[1],
        CultureInfo.InvariantCulture);

    /// <summary>Skips the test if the machine does not allow it.</summary>
    public static ChildCgroup Create(long limitBytes)
    {
        var memberships = File.ReadLines("/proc/self/cgroup").Select(static line => line.Split(':', 3)).ToList();
        var v1 = memberships.Find(static fields => fields[1] == "memory");
        var own = v1 is null ? $"/sys/fs/cgroup{memberships[^1][2]}" : $"/sys/fs/cgroup/memory{v1[2]}";
        var control = Path.Combine(own, v1 is null ? "cgroup.subtree_control" : "memory.limit_in_bytes");
        Assert.SkipUnless(
            File.Exists(control) && (v1 is not null || File.ReadAllText(control).Contains("memory", StringComparison.Ordinal)),
            $"the memory controller is not available to children of {own}");
        var folder = Path.Combine(own, $"mgrp-test-{Guid.NewGuid():N}");
        try
        {
            Directory.CreateDirectory(folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Assert.Skip($"cannot create a cgroup: {error.Message}");
        }

        File.WriteAllText(Path.Combine(folder, v1 is null ? "memory.max" : "memory.limit_in_bytes"), $"{limitBytes}");
        return new ChildCgroup(folder, isV2: v1 is null);
    }

    /// <summary>Makes the program start inside the cgroup, so that all its memory is counted.</summary>
    public ProcessStartInfo Enclose(ProcessStartInfo start)
    {
        string[] prefix = ["-c", "echo $$ > \"$0/cgroup.procs\" && exec \"$@\"", folder, start.FileName];
        foreach (var (index, argument) in prefix.Index())
        {
            start.ArgumentList.Insert(index, argument);
        }

        start.FileName = "sh";
        return start;
    }

    public async ValueTask DisposeAsync()
    {
        await Eventually.SeeAsync(
            () => File.ReadAllText(Path.Combine(folder, "cgroup.procs")), static left => left.Length == 0, "the cgroup is empty",
            CancellationToken.None);
        Directory.Delete(folder);
    }
}
