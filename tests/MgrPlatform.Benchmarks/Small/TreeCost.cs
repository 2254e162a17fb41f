using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>What a daemon and its descendants use in one run. It lasts a whole minute, because some modules work once a minute.</summary>
internal sealed record TreeCost(List<ProcessProfile> AtStart, List<ProcessProfile> AtEnd)
{
    public required double CpuSeconds { get; init; }

    public required double OwnCpuSeconds { get; init; }

    public required long ContextSwitches { get; init; }

    public required double MemoryMib { get; init; }

    public double DirtyMib => AtEnd.Sum(static process => process.DirtyMib);

    /// <summary>Each run needs a new daemon, because processes differ more than the minutes of one process.</summary>
    public static int RunsAt(Pace pace) => pace.IsQuick ? 1 : 3;

    public static async Task<TreeCost> MeasureAsync(ProcessTree tree, TimeSpan warmUp)
    {
        await Task.Delay(warmUp);
        var atStart = ProcessProfile.ReadAll(tree);
        var (cpu, ownCpu, switches) = (tree.CpuSeconds(), tree.OwnCpuSeconds(), tree.ContextSwitches());
        await Task.Delay(TimeSpan.FromMinutes(1));
        return new TreeCost(atStart, ProcessProfile.ReadAll(tree))
        {
            CpuSeconds = tree.CpuSeconds() - cpu,
            OwnCpuSeconds = tree.OwnCpuSeconds() - ownCpu,
            ContextSwitches = Since(switches, tree.ContextSwitches()),
            MemoryMib = tree.MemoryMib(),
        };
    }

    /// <summary>Reports the range of each cost, and the processes of the last run.</summary>
    public static void Report(Report report, string benchmark, string @case, List<TreeCost> runs)
    {
        Add("CPU", "s/min", static run => run.CpuSeconds);
        Add("CPU of its own process", "s/min", static run => run.OwnCpuSeconds);
        Add("PSS", "MiB", static run => run.MemoryMib);
        Add("dirty memory", "MiB", static run => run.DirtyMib);
        Add("context switches", "/min", static run => run.ContextSwitches);
        foreach (var process in runs[^1].AtEnd.OrderByDescending(static process => process.MemoryMib))
        {
            process.AddTo(report, benchmark, @case, runs[^1].AtStart);
        }

        void Add(string name, string unit, Func<TreeCost, double> cost) =>
            report.AddRuns(benchmark, $"{@case}, {name}", runs.Select(cost), unit);
    }

    /// <summary>This misses the threads that have exited in between, because <c>/proc</c> keeps no count for them.</summary>
    private static long Since(Dictionary<string, long> before, Dictionary<string, long> now) =>
        now.Sum(thread => Math.Max(0, thread.Value - before.GetValueOrDefault(thread.Key)));
}
