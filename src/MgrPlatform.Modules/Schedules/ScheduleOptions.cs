namespace MgrPlatform.Modules.Schedules;

public sealed record ScheduleOptions
{
    /// <summary>How long a reload or a stop waits for a schedule's run before it cancels it.</summary>
    public TimeSpan ScheduleDrain { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A schedule's run that notices its cancellation may clean up for this long, before its process is told to exit.</summary>
    public TimeSpan ScheduleCancelGrace { get; init; } = TimeSpan.FromSeconds(3);
}
