using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>What a daemon and its descendants use in each of three consecutive minutes. A quick run extrapolates from 15 s.</summary>
internal sealed class TreeCost
{
    private readonly Resource _cpu = new("CPU", "s/min");
    private readonly Resource _memory = new("PSS", "MiB");
    private readonly Resource _dirty = new("dirty memory", "MiB");
    private readonly Resource _switches = new("context switches", "/min");
    private List<ProcessProfile> _atStart = [];
    private List<ProcessProfile> _atEnd = [];
    private double _minutes;

    public double CpuSeconds => _cpu.Total.P50;

    public double MemoryMib => _memory.Total.P50;

    public double DirtyMib => _dirty.Total.P50;

    public static async Task<TreeCost> MeasureAsync(ProcessTree tree, Pace pace, TimeSpan warmUp)
    {
        await Task.Delay(pace.IsQuick ? warmUp / 4 : warmUp);
        var (count, minutes) = pace.IsQuick ? (1, 0.25) : (3, 1.0);
        var cost = new TreeCost { _atStart = ProcessProfile.ReadAll(tree), _minutes = count * minutes };
        for (var i = 0; i < count; i++)
        {
            var (cpu, ownCpu) = (tree.CpuSeconds(), tree.OwnCpuSeconds());
            var (switches, ownSwitches) = (tree.ContextSwitches(), tree.OwnContextSwitches());
            await Task.Delay(TimeSpan.FromMinutes(minutes));
            cost._cpu.Add((tree.OwnCpuSeconds() - ownCpu) / minutes, (tree.CpuSeconds() - cpu) / minutes);
            cost._switches.Add(Since(ownSwitches, tree.OwnContextSwitches()) / minutes, Since(switches, tree.ContextSwitches()) / minutes);
            cost._memory.Add(tree.OwnMemoryMib(), tree.MemoryMib());
            cost._atEnd = ProcessProfile.ReadAll(tree);
            cost._dirty.Add(cost._atEnd[0].DirtyMib, cost._atEnd.Sum(static process => process.DirtyMib));
        }

        return cost;
    }

    public void AddTo(Report report, string benchmark, string @case)
    {
        foreach (var resource in (Resource[])[_cpu, _memory, _dirty, _switches])
        {
            var note = FormattableString.Invariant($"own process {resource.Own.P50:0.###}, children {resource.Children.P50:0.###}");
            report.Add(benchmark, $"{@case}, {resource.Name}", resource.Total, resource.Unit, note: note);
        }

        foreach (var process in _atEnd.OrderByDescending(static process => process.MemoryMib))
        {
            process.AddTo(report, benchmark, @case, _atStart, _minutes);
        }
    }

    /// <summary>This misses the threads that have exited in between, because <c>/proc</c> keeps no count for them.</summary>
    private static long Since(Dictionary<string, long> before, Dictionary<string, long> now) =>
        now.Sum(thread => Math.Max(0, thread.Value - before.GetValueOrDefault(thread.Key)));

    private sealed record Resource(string Name, string Unit)
    {
        public Samples Total { get; } = new();

        public Samples Own { get; } = new();

        public Samples Children { get; } = new();

        public void Add(double own, double total)
        {
            Total.Add(total);
            Own.Add(own);
            Children.Add(total - own);
        }
    }
}
