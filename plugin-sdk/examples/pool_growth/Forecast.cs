namespace PoolGrowth;

/// <summary>The trend of a pool. It is unknown until there are three samples, and FullIn is null if the pool is not filling up.</summary>
public sealed record Forecast(string Pool, Sample Latest, double? BytesPerDay, TimeSpan? FullIn)
{
    private const int FewestSamples = 3;
    private const double HorizonDays = 3650;

    public static Forecast Of(PoolHistory history, TimeSpan window)
    {
        var latest = history.Samples[^1];
        var samples = history.Samples.Where(sample => latest.Time - sample.Time <= window).ToList();
        if (samples.Count < FewestSamples)
        {
            return new Forecast(history.Name, latest, BytesPerDay: null, FullIn: null);
        }

        // Pools share OSDs, so a pool also fills up when its neighbors grow.
        var growth = MedianChangePerDay(samples, sample => sample.Stored);
        var lostPerDay = Math.Max(growth, -MedianChangePerDay(samples, sample => sample.Available));
        var days = lostPerDay > 0 ? latest.Available / lostPerDay : double.PositiveInfinity;
        return new Forecast(history.Name, latest, growth, days <= HorizonDays ? TimeSpan.FromDays(days) : null);
    }

    /// <summary>Unlike a fitted line, the median slope between pairs of samples ignores a spike, such as a benchmark's data.</summary>
    private static double MedianChangePerDay(List<Sample> samples, Func<Sample, long> size)
    {
        // Close pairs are left out. Otherwise a pool that grows once a night would seem not to grow.
        var shortest = (samples[^1].Time - samples[0].Time) / 2;
        var slopes = (
            from first in samples
            from second in samples
            where second.Time - first.Time >= shortest
            select (size(second) - size(first)) / (second.Time - first.Time).TotalDays).Order().ToList();
        return slopes[slopes.Count / 2];
    }
}
