namespace MgrPlatform.Consensus.Timing;

/// <summary>The latency of a disk or a link. It rises after two slow samples in a row, and halves with each fast one.</summary>
internal sealed class LatencyEstimate(TimeSpan max)
{
    private TimeSpan _previous;

    /// <summary>The current estimate. It is zero on healthy hardware.</summary>
    public TimeSpan Value { get; private set; }

    public void Add(TimeSpan sample)
    {
        var confirmed = Durations.Min(sample, _previous);
        var estimate = Durations.Max(confirmed, Value / 2);
        Value = estimate < SyncPings.Negligible ? TimeSpan.Zero : Durations.Min(estimate, max);
        _previous = sample;
    }
}
