namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Frees the memory of a burst of large messages. A quiet manager's next full collection may be hours away.</summary>
internal static class LargeGarbage
{
    private const int MinBytes = 32 << 20;

    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(10);
    private static readonly Timer Collection = new(static _ => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false));

    public static void Note(int length)
    {
        if (length >= MinBytes)
        {
            Collection.Change(QuietTime, Timeout.InfiniteTimeSpan);
        }
    }
}
