using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Successive readings of the CPU time of this process's threads, which are identified by the kernel's IDs.</summary>
internal sealed partial class ThreadClocks
{
    private readonly List<long> _timestamps = [];
    private readonly List<Dictionary<int, long>> _readings = [];

    public static int CurrentThread => IdOf(new FileInfo("/proc/thread-self").LinkTarget!);

    public static string NameOf(int thread)
    {
        try
        {
            return thread == Environment.ProcessId ? "main" : File.ReadAllText($"/proc/self/task/{thread}/comm").TrimEnd();
        }
        catch (IOException)
        {
            return "exited";
        }
    }

    public void Read()
    {
        // A thread that has exited keeps its last value.
        var reading = _readings.Count == 0 ? [] : new Dictionary<int, long>(_readings[^1]);
        foreach (var thread in Directory.EnumerateDirectories("/proc/self/task").Select(IdOf))
        {
            var clock = (~thread << 3) | 6; // Linux's ID for the CPU clock of a thread.
            if (GetTime(clock, out var time) == 0)
            {
                reading[thread] = (time.Seconds * 1_000_000) + (time.Nanoseconds / 1000);
            }
        }

        _timestamps.Add(Stopwatch.GetTimestamp());
        _readings.Add(reading);
    }

    /// <summary>The CPU time between the first and the last reading.</summary>
    public long MicrosecondsOf(int thread) => _readings[^1].GetValueOrDefault(thread) - _readings[0].GetValueOrDefault(thread);

    /// <summary>Whether the thread ran in the intervals before and after the one with this timestamp.</summary>
    public bool RanAround(int thread, long timestamp)
    {
        var found = _timestamps.BinarySearch(timestamp);
        var next = found < 0 ? ~found : found;
        return RanUpTo(next - 1) && RanUpTo(next + 1);

        bool RanUpTo(int reading) => reading > 0 && reading < _readings.Count
            && _readings[reading].GetValueOrDefault(thread) > _readings[reading - 1].GetValueOrDefault(thread);
    }

    /// <summary>Keeps only the last reading.</summary>
    public void Restart()
    {
        _timestamps.RemoveRange(0, _timestamps.Count - 1);
        _readings.RemoveRange(0, _readings.Count - 1);
    }

    private static int IdOf(string path) => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
