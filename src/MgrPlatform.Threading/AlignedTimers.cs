namespace MgrPlatform.Threading;

/// <summary>
/// Timers that fire at the multiples of their period. Waking a process costs more than most periodic work, and aligned timers share
/// their wake-ups.
/// </summary>
public static class AlignedTimers
{
    /// <summary>Ceph's default beacon interval. The periods of an idle manager are multiples of it.</summary>
    public static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(2);

    /// <summary>The clock that timers follow. The system's is coarser than its timestamps, so by those a timer can fire early.</summary>
    public static TimeSpan GetTimerClock(this TimeProvider time) => TimeSpan.FromMilliseconds(
        time == TimeProvider.System ? Environment.TickCount64 : (long)((Int128)time.GetTimestamp() * 1000 / time.TimestampFrequency));

    /// <summary>The time until the next multiple of the period: more than zero, and at most one period.</summary>
    public static TimeSpan UntilNext(this TimeProvider time, TimeSpan period) =>
        period - TimeSpan.FromTicks(time.GetTimerClock().Ticks % period.Ticks);

    public static Task DelayUntilNextAsync(this TimeProvider time, TimeSpan period, CancellationToken cancellationToken) =>
        Task.Delay(time.UntilNext(period), time, cancellationToken);
}
