namespace PoolGrowth;

/// <summary>The size of a pool at one time. Both sizes are user data, before replication.</summary>
public sealed record Sample(DateTimeOffset Time, long Stored, long Available);

/// <summary>The samples of a pool, oldest first. There is always at least one.</summary>
public sealed record PoolHistory(string Name, IReadOnlyList<Sample> Samples)
{
    public const int RecentSamples = 48;

    /// <summary>Keeps the newest samples, and before them the first sample of each day, so that the history fits in one key.</summary>
    public PoolHistory Add(Sample sample, TimeSpan retention)
    {
        // If the new manager's clock is behind, the samples from its future would break the order.
        var earlier = Samples.Where(old => old.Time < sample.Time && sample.Time - old.Time <= retention);
        List<Sample> all = [.. earlier, sample];
        var daily = all.SkipLast(RecentSamples).DistinctBy(old => old.Time.UtcDateTime.Date);
        return this with { Samples = [.. daily, .. all.TakeLast(RecentSamples)] };
    }
}
