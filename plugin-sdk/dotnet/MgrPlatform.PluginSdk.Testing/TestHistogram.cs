namespace MgrPlatform.PluginSdk.Testing;

/// <summary>One series of a histogram.</summary>
/// <param name="Counts">The observations in each bucket, not cumulative, and then those above the last bucket.</param>
/// <param name="Sum">The sum of all observations.</param>
public sealed record TestHistogram(IReadOnlyList<long> Counts, double Sum)
{
    /// <summary>The number of observations.</summary>
    public long Count => Counts.Sum();
}
