using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>The highest PSS of a daemon and its descendants, from two samples per second.</summary>
internal static class PeakMemory
{
    public static async Task<double> MeasureAsync(ProcessTree tree, Task work)
    {
        var peak = 0.0;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        while (!work.IsCompleted && await timer.WaitForNextTickAsync())
        {
            peak = Math.Max(peak, tree.MemoryMib());
        }

        return peak;
    }
}
