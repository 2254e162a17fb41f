using System.Globalization;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The resources that some daemons and all their descendants use.</summary>
internal sealed class ProcessTree(IReadOnlyList<int> roots)
{
    private const double TicksPerSecond = 100;
    private const int FirstTimeField = 11; // utime, stime, cutime and cstime, counted from the field after the program's name.

    /// <summary>Includes children that have exited.</summary>
    public double CpuSeconds() => Members().Sum(Ticks) / TicksPerSecond;

    /// <summary>Proportional set size, plus the documents that an mgrp manager keeps in <c>/dev/shm</c>.</summary>
    public double MemoryMib()
    {
        var folders = roots.SelectMany(static root => Directory.GetDirectories("/dev/shm", $"mgrp-{root}-*"));
        var files = folders.SelectMany(static folder => new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories));
        var bytes = Members().Sum(ProportionalBytes) + files.Sum(static file => file.Exists ? file.Length : 0);
        return bytes / 1048576.0;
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

    private static List<int> Children(int process)
    {
        try
        {
            var lists = Directory.GetDirectories($"/proc/{process}/task").Select(static task => Read($"{task}/children"));
            var numbers = lists.SelectMany(static list => list.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            return [.. numbers.Select(static number => int.Parse(number, CultureInfo.InvariantCulture))];
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static long Ticks(int process)
    {
        var fields = Read($"/proc/{process}/stat").Split(')')[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return fields.Skip(FirstTimeField).Take(4).Sum(static field => long.Parse(field, CultureInfo.InvariantCulture));
    }

    private static long ProportionalBytes(int process)
    {
        var lines = Read($"/proc/{process}/smaps_rollup").Split('\n');
        var line = Array.Find(lines, static line => line.StartsWith("Pss:", StringComparison.Ordinal));
        return line is null ? 0 : 1024 * long.Parse(line["Pss:".Length..^"kB".Length], CultureInfo.InvariantCulture);
    }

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
}
