namespace MgrPlatform.PluginSdk;

/// <summary>One run of a schedule. A method with <see cref="ScheduleAttribute"/> can take it as a parameter.</summary>
/// <param name="Name">The schedule's name.</param>
/// <param name="Due">When this run was due. It can start later, for example after a failover.</param>
/// <param name="Previous">The time of the previous run, or null for the first one.</param>
/// <param name="IsManual">True if an operator started it with <c>module schedule run</c>.</param>
public sealed record ScheduleRun(string Name, DateTimeOffset Due, DateTimeOffset? Previous, bool IsManual);
