namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>Compares simultaneous readings with each other. It is a pure function.</summary>
internal static class PeerComparison
{
    /// <summary>The distance between the median and a quartile of a normal distribution, in standard deviations.</summary>
    public const double QuartileDistance = 0.6745;

    private const int MinPeers = 3;
    private const int MinNeighbors = 5;

    // The more the peers differ, the slower an outlier must be.
    private const double Deviations = 3.5;
    private const double MinOutlierRatio = 5;
    private const double MaxOutlierRatio = 20;
    private const double BusyAllowance = 4;

    // Below this multiple of the resolution, rounding alone would make a neighbor look a fifth slower.
    private const double MinNeighborSteps = 5;

    /// <param name="resolution">A smaller latency counts as this one.</param>
    /// <returns>A comparison for each reading that has enough peers.</returns>
    public static List<Comparison> Compare(IEnumerable<Reading> readings, double resolution)
    {
        List<Comparison> comparisons = [];
        foreach (var peers in readings.GroupBy(static reading => reading.Peers).Where(static peers => peers.Count() >= MinPeers))
        {
            var all = new Baseline(peers, resolution);
            var limit = Math.Clamp(Math.Exp(Deviations * all.Spread), MinOutlierRatio, MaxOutlierRatio);
            foreach (var neighbors in peers.GroupBy(static reading => reading.Neighbors))
            {
                var local = FindLocalBaseline(neighbors, resolution);
                foreach (var reading in neighbors)
                {
                    var standing = Judge(all.RatioOf(reading) / limit, reading.IsBusy);
                    comparisons.Add(new Comparison(reading, all.Latency, standing, reading.IsBusy ? null : local?.RatioOf(reading)));
                }
            }
        }

        return comparisons;
    }

    /// <summary>It rounds down, so the median is a healthy OSD's even if half of them are slow.</summary>
    public static double Quantile(double[] sorted, double fraction) => sorted[(int)((sorted.Length - 1) * fraction)];

    public static double[] Sort(IEnumerable<double> values)
    {
        var sorted = values.ToArray();
        Array.Sort(sorted);
        return sorted;
    }

    private static Baseline? FindLocalBaseline(IEnumerable<Reading> neighbors, double resolution)
    {
        var quiet = neighbors.Where(static reading => !reading.IsBusy).ToList();
        var baseline = quiet.Count >= MinNeighbors ? new Baseline(quiet, resolution) : null;
        return baseline?.Latency >= MinNeighborSteps * resolution ? baseline : null;
    }

    private static Standing Judge(double shareOfLimit, bool isBusy) => shareOfLimit switch
    {
        < 1 => Standing.Normal,
        < BusyAllowance when isBusy => Standing.Undecided,
        _ => Standing.Outlier,
    };

    private sealed class Baseline
    {
        private readonly double _resolution;
        private readonly double _load;

        public Baseline(IEnumerable<Reading> readings, double resolution)
        {
            var latencies = Sort(readings.Select(reading => Math.Max(reading.Latency, resolution)));
            _resolution = resolution;
            _load = Quantile(Sort(readings.Select(static reading => reading.Load)), 0.5);
            Latency = Quantile(latencies, 0.5);
            Spread = Math.Log(Latency / Quantile(latencies, 0.25)) / QuartileDistance;
        }

        public double Latency { get; }

        /// <summary>The standard deviation of the logarithm, from the faster half, which slow OSDs do not affect.</summary>
        public double Spread { get; }

        /// <summary>An OSD with twice the load may take twice as long. One with less load need not be faster.</summary>
        public double RatioOf(Reading reading)
        {
            var allowance = _load > 0 ? Math.Max(1, reading.Load / _load) : 1;
            return Math.Max(reading.Latency, _resolution) / (Latency * allowance);
        }
    }
}
