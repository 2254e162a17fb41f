using System.Numerics;

namespace MgrPlatform.Plugins.Diagnose.Slow;

internal enum Verdict
{
    None,

    /// <summary>For hours, it has been somewhat slower than its neighbors.</summary>
    Mild,

    /// <summary>In most of the recent samples, it has been an outlier among its peers.</summary>
    Severe,
}

/// <summary>All that the history keeps about one OSD. Its size does not grow with time.</summary>
internal readonly record struct OsdHistory(int Osd)
{
    public Verdict Verdict { get; init; }

    /// <summary>When the verdict last changed from <see cref="Verdict.None"/>.</summary>
    public DateTimeOffset Since { get; init; }

    public DateTimeOffset LastMeasured { get; init; }

    /// <summary>One bit for each of the last 16 samples, set if it was an outlier.</summary>
    public ushort Recent { get; init; }

    /// <summary>The moving average of the logarithm of <see cref="Comparison.NeighborRatio"/>.</summary>
    public double Average { get; init; }

    /// <summary>How many samples are in <see cref="Average"/>.</summary>
    public int Samples { get; init; }

    /// <summary>Its latency when it was last an outlier.</summary>
    public double Latency { get; init; }

    /// <summary>Its peers' latency at that time.</summary>
    public double Typical { get; init; }

    public int RecentOutliers => BitOperations.PopCount(Recent);
}

/// <summary>Finds the OSDs that stay slow. It is immutable, and <see cref="Add"/> is a pure function.</summary>
internal sealed class OutlierHistory
{
    public const int RecentSamples = 16;
    public const int MaxSamples = 720;

    private const int SevereFrom = 12;
    private const int SevereUntil = 4;
    private const int MinSamples = 180;
    private const int MinPopulation = 12;
    private const double MildDeviations = 6;

    private static readonly double MinMildAverage = Math.Log(1.2);
    private static readonly double MaxStep = Math.Log(4); // One stall must not outweigh hours.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    private readonly Dictionary<int, OsdHistory> _osds;

    public OutlierHistory(IEnumerable<OsdHistory> osds) =>
        _osds = osds.DistinctBy(static osd => osd.Osd).ToDictionary(static osd => osd.Osd);

    private OutlierHistory(Dictionary<int, OsdHistory> osds) => _osds = osds;

    /// <summary>The OSDs that have a verdict.</summary>
    public IEnumerable<OsdHistory> Outliers => _osds.Values.Where(static osd => osd.Verdict != Verdict.None);

    /// <summary>Adds one sample. An OSD that it lacks keeps its verdict, because an idle disk has not become faster.</summary>
    /// <param name="isInUse">The history of any other OSD is dropped, so that a replacement disk does not inherit it.</param>
    public OutlierHistory Add(IReadOnlyList<Comparison> sample, DateTimeOffset now, Func<int, bool> isInUse)
    {
        var osds = new Dictionary<int, OsdHistory>(_osds.Count);
        foreach (var osd in _osds.Values.Where(osd => isInUse(osd.Osd) && now - osd.LastMeasured < MaxAge))
        {
            osds[osd.Osd] = osd;
        }

        var usable = sample.Where(one => one.Standing != Standing.Undecided && isInUse(one.Reading.Osd));
        foreach (var peers in usable.GroupBy(static one => one.Reading.Peers))
        {
            var updated = peers.Select(one => Record(osds.GetValueOrDefault(one.Reading.Osd, new(one.Reading.Osd)), one, now)).ToList();
            var mildLimit = FindMildLimit(updated);
            foreach (var osd in updated)
            {
                osds[osd.Osd] = osd with { Verdict = Judge(osd, mildLimit), Since = osd.Verdict == Verdict.None ? now : osd.Since };
            }
        }

        return new OutlierHistory(osds);
    }

    private static OsdHistory Record(OsdHistory osd, Comparison comparison, DateTimeOffset now)
    {
        var isOutlier = comparison.Standing == Standing.Outlier;
        osd = osd with { Recent = (ushort)((osd.Recent << 1) | (isOutlier ? 1 : 0)), LastMeasured = now };
        if (isOutlier)
        {
            osd = osd with { Latency = comparison.Reading.Latency, Typical = comparison.Typical };
        }

        // A mild verdict must also expire when its OSD has no neighbors left.
        var ratio = comparison.NeighborRatio ?? (osd.Verdict == Verdict.Mild && !comparison.Reading.IsBusy ? 1 : null);

        // A severe fault stays out of the average. Otherwise it would be reported as a mild one for hours after its repair.
        if (ratio is null || osd.Verdict == Verdict.Severe)
        {
            return osd;
        }

        var samples = Math.Min(osd.Samples + 1, MaxSamples);
        var step = Math.Clamp(Math.Log(ratio.Value), -MaxStep, MaxStep);
        return osd with { Samples = samples, Average = osd.Average + ((step - osd.Average) / samples) };
    }

    /// <returns>Null until enough healthy peers show how much neighbors normally differ.</returns>
    private static double? FindMildLimit(List<OsdHistory> peers)
    {
        var healthy = peers.Where(static osd => osd is { Samples: >= MinSamples, Verdict: Verdict.None });
        var averages = PeerComparison.Sort(healthy.Select(static osd => osd.Average));
        if (averages.Length < MinPopulation)
        {
            return null;
        }

        // It is below zero, because the allowance for load only ever lowers a ratio.
        var center = PeerComparison.Quantile(averages, 0.5);
        var distances = PeerComparison.Sort(averages.Select(average => Math.Abs(average - center)));
        var deviation = PeerComparison.Quantile(distances, 0.5) / PeerComparison.QuartileDistance;
        return center + Math.Max(MinMildAverage, MildDeviations * deviation);
    }

    /// <summary>A verdict is withdrawn at a lower level than it is given, so that the health check does not flap.</summary>
    private static Verdict Judge(OsdHistory osd, double? mildLimit)
    {
        if (osd.RecentOutliers >= SevereFrom || (osd.Verdict == Verdict.Severe && osd.RecentOutliers > SevereUntil))
        {
            return Verdict.Severe;
        }

        var limit = osd.Verdict == Verdict.Mild ? (mildLimit ?? MinMildAverage) / 2 : mildLimit;
        return osd.Samples >= MinSamples && osd.Average >= limit ? Verdict.Mild : Verdict.None;
    }
}
