namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>What the cluster stores about the runs of one schedule.</summary>
/// <param name="Rule">The <see cref="ScheduleTiming.Rule"/> that the cursor belongs to.</param>
/// <param name="Cursor">The due time of the last timer run, or when the schedule was first seen. Only later occurrences run.</param>
/// <param name="LastDue">The due time of the last run, timer or manual.</param>
/// <param name="IsRunning">The last run was claimed, and its result has not been stored.</param>
/// <param name="DurationSeconds">The duration of the last run that has ended; null if that is not known.</param>
/// <param name="Error">The error of the last run that has ended; empty if it succeeded.</param>
internal sealed record ScheduleRecord(
    int Format,
    string Rule,
    DateTimeOffset Cursor,
    DateTimeOffset? LastDue,
    DateTimeOffset? LastStart,
    bool IsRunning,
    double? DurationSeconds,
    string Error)
{
    public const int CurrentFormat = 1;

    public static ScheduleRecord First(string rule, DateTimeOffset now) => new(CurrentFormat, rule, now, null, null, false, null, "");
}
