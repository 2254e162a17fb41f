using System.Globalization;
using System.Runtime.InteropServices;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The resources that some daemons and all their descendants use. "Own" values exclude the descendants.</summary>
internal sealed class ProcessTree(IReadOnlyList<int> roots)
{
    public const double Mib = 1024 * 1024;
    private const double TicksPerSecond = 100;
    private const int ChildTimeField = 13; // cutime and cstime, counted from the field after the program's name.
    private const string ResetPeak = "5";
    private static readonly TimeSpan DocumentPoll = TimeSpan.FromMilliseconds(20);

    /// <summary>The seconds of a clock of <c>clock_gettime</c>, or null if there is no such clock.</summary>
    public static double? ReadClock(int clock) => GetTime(clock, out var time) == 0 ? time.Seconds + (time.Nanoseconds / 1e9) : null;

    /// <summary>Includes children that have exited.</summary>
    public double CpuSeconds() => Members().Sum(static process => (ReadCpuClock(process) ?? 0) + ExitedChildrenSeconds(process));

    public double OwnCpuSeconds() => roots.Sum(static root => ReadCpuClock(root) ?? throw new IOException($"daemon {root} has exited"));

    /// <summary>Voluntary and involuntary ones, by thread.</summary>
    public Dictionary<string, long> ContextSwitches() => Members().SelectMany(Threads).ToDictionary(static thread => thread, SwitchesOf);

    public Dictionary<string, long> OwnContextSwitches() => roots.SelectMany(Threads).ToDictionary(static thread => thread, SwitchesOf);

    /// <summary>Proportional set size. All memory values include the documents that an mgrp manager keeps in <c>/dev/shm</c>.</summary>
    public double MemoryMib() => SumMib(Members(), "smaps_rollup", "Pss:") + DocumentsMib();

    public double OwnMemoryMib() => SumMib(roots, "smaps_rollup", "Pss:") + DocumentsMib();

    public double OwnResidentMib() => SumMib(roots, "status", "VmRSS:") + DocumentsMib();

    /// <summary>The kernel's high-water mark of the resident size during some work, plus the largest size of the documents.</summary>
    public async Task<double> OwnPeakMibAsync(Func<Task> work)
    {
        foreach (var root in roots)
        {
            await File.WriteAllTextAsync($"/proc/{root}/clear_refs", ResetPeak);
        }

        var documents = DocumentsMib();
        var working = work();
        while (!working.IsCompleted)
        {
            await Task.Delay(DocumentPoll);
            documents = Math.Max(documents, DocumentsMib());
        }

        await working;
        return SumMib(roots, "status", "VmHWM:") + documents;
    }

    public List<int> Members()
    {
        var members = roots.ToList();
        for (var i = 0; i < members.Count; i++)
        {
            members.AddRange(Children(members[i]));
        }

        return members;
    }

    private static IEnumerable<int> Children(int process) => Threads(process)
        .SelectMany(static thread => Read($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(static number => int.Parse(number, CultureInfo.InvariantCulture));

    private static long SwitchesOf(string thread) => Read($"{thread}/status").Split('\n')
        .Where(static line => line.Contains("voluntary_ctxt_switches:", StringComparison.Ordinal))
        .Sum(static line => long.Parse(line.Split(':')[1], CultureInfo.InvariantCulture));

    private static string[] Threads(int process)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{process}/task");
        }
        catch (IOException)
        {
            return [];
        }
    }

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static extern int GetCpuClock(int process, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int GetTime(int clock, out Timespec time);

    /// <summary>Seconds with nanosecond resolution, or null if the process has exited.</summary>
    private static double? ReadCpuClock(int process) => GetCpuClock(process, out var clock) == 0 ? ReadClock(clock) : null;

    private static double ExitedChildrenSeconds(int process)
    {
        var fields = Read($"/proc/{process}/stat").Split(')')[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return fields.Skip(ChildTimeField).Take(2).Sum(static field => long.Parse(field, CultureInfo.InvariantCulture)) / TicksPerSecond;
    }

    private static double SumMib(IEnumerable<int> processes, string file, string field) => processes
        .SelectMany(process => Read($"/proc/{process}/{file}").Split('\n'))
        .Where(line => line.StartsWith(field, StringComparison.Ordinal))
        .Sum(line => long.Parse(line[field.Length..^"kB".Length], CultureInfo.InvariantCulture) / 1024.0);

    /// <summary>Empty if the process has exited.</summary>
    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return "";
        }
    }

    private double DocumentsMib()
    {
        var folders = roots.SelectMany(static root => Directory.GetDirectories("/dev/shm", $"mgrp-{root}-*"));
        var files = folders.SelectMany(static folder => new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories));
        return files.Sum(static file => file.Exists ? file.Length : 0) / Mib;
    }

    private readonly record struct Timespec(long Seconds, long Nanoseconds);
}
