namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>An OSD that has a verdict in the history of one signal.</summary>
internal sealed record LastingOutlier(Signal Signal, OsdHistory History)
{
    public bool IsSevere => History.Verdict == Verdict.Severe;

    public string Describe()
    {
        var measurement = IsSevere
            ? $"In {History.RecentOutliers} of the last {OutlierHistory.RecentSamples} samples it was an outlier, most recently with "
                + Signal.Describe(History.Latency, History.Typical)
            : $"Its average {Signal.Title} is {Math.Exp(History.Average):0.0} times that of the same drives in its host";
        return $"osd.{History.Osd} has been slow since {History.Since.UtcDateTime:yyyy-MM-dd HH:mm} UTC. {measurement}. "
            + $"It was last measured at {History.LastMeasured.UtcDateTime:yyyy-MM-dd HH:mm} UTC.";
    }
}
