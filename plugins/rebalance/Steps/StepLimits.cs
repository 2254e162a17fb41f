namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <param name="MaxBackfills">The PGs that may move to or from one OSD at a time.</param>
/// <param name="MaxMisplaced">The share of the data that may be moving.</param>
/// <param name="Window">When moves may start; null for any time.</param>
internal sealed record StepLimits(int MaxBackfills, double MaxMisplaced, TimeWindow? Window = null);
