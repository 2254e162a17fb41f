namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>How fast a pool is scrubbed, derived from its stamps. PGs are the unit, because index pools have no bytes.</summary>
/// <param name="PgsPerSecond">Null if scrubs have only just resumed.</param>
/// <param name="HasStopped">No scrub has finished for much longer than is usual.</param>
internal sealed record ScrubRate(double? PgsPerSecond, bool HasStopped)
{
    private const int MinSamples = 5;
    private const int EnoughSamples = 30;

    /// <summary>A gap is a pause if it is this many times as long as the mean gap.</summary>
    private const int PauseFactor = 10;

    private const double Hour = 3600;

    /// <param name="ages">The seconds since the last scrub of each PG.</param>
    /// <param name="interval">Older stamps are of no use, because later scrubs have overwritten some of them.</param>
    /// <param name="period">That of the time window, whose pauses are part of the rate; or null.</param>
    public static ScrubRate Measure(IEnumerable<double> ages, double interval, double? period)
    {
        if (period is { } whole && whole <= interval)
        {
            var inPeriod = ages.Count(age => age < whole);
            if (inPeriod >= MinSamples)
            {
                return new ScrubRate(inPeriod / whole, HasStopped: false);
            }
        }

        var recent = ages.Where(age => age < interval).Select(static age => Math.Max(age, 0)).Order().ToList();
        if (recent.Count == 0)
        {
            return new ScrubRate(0, HasStopped: true);
        }

        // Scrubs that start together also finish together, so a short burst is no measure of the rate.
        var minSpan = Math.Min(Hour, interval / 50);
        if (recent[^1] < (recent.Count < MinSamples ? interval / 4 : minSpan))
        {
            return new ScrubRate(null, HasStopped: false);
        }

        if (recent.Count < MinSamples)
        {
            return new ScrubRate(recent.Count / interval, HasStopped: false);
        }

        var count = LatestRun(recent, minSpan);
        var meanGap = (recent[count - 1] - recent[0]) / (count - 1);
        return new ScrubRate((count - 1) / recent[count - 1], HasStopped: recent[0] > Math.Max(PauseFactor * meanGap, minSpan));
    }

    /// <summary>The number of scrubs since the last pause, or of those in the last day if they are enough.</summary>
    private static int LatestRun(List<double> ages, double minSpan)
    {
        for (var count = MinSamples; count < ages.Count; count++)
        {
            var span = ages[count - 1];
            var isPause = ages[count] - span > PauseFactor * span / count && span >= minSpan;
            if (isPause || (span >= ScrubWindow.Day && count >= EnoughSamples))
            {
                return count;
            }
        }

        return ages.Count;
    }
}
