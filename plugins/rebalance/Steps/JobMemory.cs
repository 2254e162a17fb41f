namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What one step passes to the next within a process. A job can continue without it.</summary>
internal sealed record JobMemory
{
    public MoveQueue? Queue { get; init; }

    /// <summary>Since when a new plan has waited for the usage to settle.</summary>
    public DateTimeOffset? UnsettledSince { get; init; }

    /// <inheritdoc cref="BackfillLoad.GetPeaks"/>
    public IReadOnlyDictionary<int, OsdPeak> Peaks { get; init; } = new Dictionary<int, OsdPeak>();

    public MoveWatch Watch { get; init; } = MoveWatch.Empty;

    /// <summary>Null before the first step.</summary>
    public ProgressMark? Progress { get; init; }
}
