namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>What a <see cref="ScheduleMachine"/> needs done. Each effect leads to one input, and only then is there another.</summary>
internal closed record ScheduleEffect
{
    /// <summary>Read the record from the monitors, and then confirm that this manager is active.</summary>
    public sealed record Load : ScheduleEffect;

    /// <summary>Store the record. If it claims a run, then confirm that this manager is still active.</summary>
    public sealed record Save(ScheduleRecord Record) : ScheduleEffect;

    /// <param name="Previous">The due time of the run before.</param>
    public sealed record Start(DateTimeOffset Due, DateTimeOffset? Previous, bool IsManual) : ScheduleEffect;
}
