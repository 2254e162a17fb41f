namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>A schedule's current settings from the module and the operator.</summary>
/// <param name="Timing">Null when the timer is disabled.</param>
/// <param name="IsReady">The module has started and can take a run.</param>
/// <param name="ResumedAt">Occurrences up to this time fell into a pause, and are skipped.</param>
internal sealed record ScheduleSettings(ScheduleTiming? Timing, bool IsReady, bool IsPaused = false, DateTimeOffset ResumedAt = default)
{
    /// <summary>What a due run waits for, because it would see a partly empty or outdated cluster; null if nothing.</summary>
    public string? Obstacle { get; init; }

    /// <summary>After the clock was set back, the end of a pause is in the future, and would act as a new pause until then.</summary>
    public ScheduleSettings At(DateTimeOffset now) =>
        Timing?.IsTooFarAhead(ResumedAt, now) == true ? this with { ResumedAt = default } : this;

    public DateTimeOffset? NextAfter(ScheduleRecord? record) => IsPaused || record is null ? null : Timing?.Next(record.Cursor, ResumedAt);
}
