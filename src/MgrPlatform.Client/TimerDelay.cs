namespace MgrPlatform.Client;

/// <summary>Converts a state machine's next wake-up time into a delay that a timer accepts.</summary>
internal static class TimerDelay
{
    /// <summary>A timer accepts delays of some weeks at most. A wake-up that comes too early is harmless.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    /// <param name="wake"><see cref="TimeSpan.MaxValue"/> for never.</param>
    public static TimeSpan Until(TimeSpan wake, TimeSpan now)
    {
        if (wake == TimeSpan.MaxValue)
        {
            return Timeout.InfiniteTimeSpan;
        }

        if (wake <= now)
        {
            return TimeSpan.Zero;
        }

        var delay = wake - now;
        return delay < Longest ? delay : Longest;
    }
}
