namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>What happens to a <see cref="ScheduleMachine"/>.</summary>
internal closed record ScheduleInput
{
    /// <summary>Time has passed, or the settings may have changed.</summary>
    public sealed record Tick : ScheduleInput;

    /// <param name="Record">Null when nothing usable is stored.</param>
    public sealed record Loaded(ScheduleRecord? Record) : ScheduleInput;

    /// <param name="IsReplaced">The record was a claim, and the monitors report that this manager is no longer active.</param>
    public sealed record Saved(bool IsReplaced = false) : ScheduleInput;

    /// <summary>Loading or saving has failed. A write may have been committed anyway.</summary>
    public sealed record StoreFailed(string Error) : ScheduleInput;

    /// <summary>An operator wants a run now.</summary>
    public sealed record Requested : ScheduleInput;

    /// <summary>The operator no longer waits for that run to start.</summary>
    public sealed record Withdrawn : ScheduleInput;

    /// <summary>The request did not reach the module.</summary>
    public sealed record NotStarted : ScheduleInput;

    /// <param name="Error">Empty when the run has succeeded.</param>
    public sealed record Finished(string Error) : ScheduleInput;
}
