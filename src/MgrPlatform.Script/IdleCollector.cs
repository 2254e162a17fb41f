namespace MgrPlatform.Script;

/// <summary>
/// Returns memory to the system when a runner becomes idle. .NET collects only during allocation, so an idle module would never release
/// the garbage from its start.
/// </summary>
public static class IdleCollector
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static bool _isRequested;

    /// <summary>A module has dropped a large value, which the amount of allocation does not show.</summary>
    internal static void Request() => Volatile.Write(ref _isRequested, true);

    /// <summary>Runs until the process exits.</summary>
    public static async Task RunAsync()
    {
        using var timer = new PeriodicTimer(Interval);
        long seen = 0, collected = 0;
        while (await timer.WaitForNextTickAsync())
        {
            // The thresholds scale with the heap, because a larger heap means a longer pause and more modules that reply to pings.
            var (allocated, heap) = (GC.GetTotalAllocatedBytes(), GC.GetTotalMemory(forceFullCollection: false));
            if (allocated - seen < heap / 32 && (Interlocked.Exchange(ref _isRequested, false) || allocated - collected > heap / 2))
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                collected = allocated;
            }

            seen = allocated;
        }
    }
}
