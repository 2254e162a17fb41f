namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Returns the memory of large values to the system. .NET collects only during allocation, so never in an idle module.</summary>
internal static class IdleMemory
{
    /// <summary>A value is large if its JSON text has this size.</summary>
    public const int LargeBytes = 16 * 1024 * 1024;

    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);
    private static readonly Lock Gate = new();
    private static readonly List<WeakReference> Watched = [];
    private static ITimer? _timer;
    private static TimeSpan _delay;

    /// <summary>False in the manager's process, whose heap is too large to compact.</summary>
    public static bool IsRunnerProcess { get; set; }

    public static void Collect() => GC.Collect(
        GC.MaxGeneration,
        IsRunnerProcess ? GCCollectionMode.Aggressive : GCCollectionMode.Forced,
        blocking: IsRunnerProcess,
        compacting: IsRunnerProcess);

    /// <summary>Collects when no large value has been read for a while, and again at growing intervals until all are freed.</summary>
    public static void Watch(object value)
    {
        lock (Gate)
        {
            Watched.RemoveAll(static watched => !watched.IsAlive);
            Watched.Add(new WeakReference(value));
            _timer ??= CreateTimer(TimeProvider.System, static _ => CollectWatched());
            _delay = IdleTime;
            _timer.Change(_delay, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Creates a stopped timer without the caller's execution context, which could keep an unloaded module in memory.</summary>
    public static ITimer CreateTimer(TimeProvider time, TimerCallback callback)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return time.CreateTimer(callback, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private static void CollectWatched()
    {
        Collect();
        lock (Gate)
        {
            Watched.RemoveAll(static watched => !watched.IsAlive);
            if (Watched.Count > 0)
            {
                _delay = _delay * 2 < MaxDelay ? _delay * 2 : MaxDelay;
                _timer!.Change(_delay, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
