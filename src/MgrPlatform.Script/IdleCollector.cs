namespace MgrPlatform.Script;

/// <summary>
/// Gives memory back when a runner has become quiet. .NET collects only while something is allocated, so a module that waits would keep
/// the garbage of its start for ever.
/// </summary>
public static class IdleCollector
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>For the life of the process.</summary>
    public static async Task RunAsync()
    {
        using var timer = new PeriodicTimer(Interval);
        long seen = 0, collected = 0;
        while (await timer.WaitForNextTickAsync())
        {
            // Both by the size of the heap: the pause grows with it, and so does the number of modules that answer pings.
            var (allocated, heap) = (GC.GetTotalAllocatedBytes(), GC.GetTotalMemory(forceFullCollection: false));
            if (allocated - seen < heap / 32 && allocated - collected > heap / 2)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                collected = allocated;
            }

            seen = allocated;
        }
    }
}
