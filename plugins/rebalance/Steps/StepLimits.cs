namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <param name="MaxBackfills">The moving PGs of which one OSD may be the primary, a source or a target.</param>
/// <param name="MaxMisplaced">The share of the data that may be moving.</param>
/// <param name="Window">When moves may start; null for any time.</param>
internal sealed record StepLimits(int MaxBackfills, double MaxMisplaced, TimeWindow? Window = null)
{
    /// <summary>How long a job may make no progress before it is blocked.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMinutes(10);
}
