namespace MgrPlatform.PluginSdk;

/// <summary>
/// Has the manager call a method at an interval or at the times of a cron expression. Runs of one schedule never overlap, and a reload or
/// failover does not repeat one. The method can take a <see cref="ScheduleRun"/> and a <see cref="CancellationToken"/>, which is canceled
/// when the run times out or the module stops. Set exactly one of <see cref="Every"/>, <see cref="EveryOption"/> and <see cref="Cron"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ScheduleAttribute : Attribute
{
    /// <summary>
    /// The name in <c>module schedule ls</c>. The default is the method's name in snake_case, without <c>Async</c>. The manager stores
    /// the last run under this name, so set it if you rename the method.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>What the schedule does, in one sentence.</summary>
    public string Description { get; init; } = "";

    /// <summary>An interval of at least one second: <c>30s</c>, <c>5m</c>, <c>1h30m</c>, <c>1d</c>.</summary>
    public string? Every { get; init; }

    /// <summary>The option that holds the interval, by its name or its property's name. The value 0 disables the schedule.</summary>
    public string? EveryOption { get; init; }

    /// <summary>A cron expression with five fields: <c>0 2 * * SAT</c>.</summary>
    public string? Cron { get; init; }

    /// <summary>The IANA time zone of <see cref="Cron"/>: <c>Europe/Berlin</c>. The default is UTC.</summary>
    public string? TimeZone { get; init; }

    /// <summary>The time after which a run is canceled and counts as failed, or 0 for the manager's default.</summary>
    public double TimeoutSeconds { get; init; }
}
