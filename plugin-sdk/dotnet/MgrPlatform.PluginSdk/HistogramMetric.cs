using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>A <see cref="Metric"/> that counts observations in buckets, and sums them.</summary>
/// <param name="name">The name, without the module's prefix: <c>scan_seconds</c>.</param>
/// <param name="help">What it measures, in one sentence.</param>
/// <param name="buckets">The inclusive upper bounds of the buckets, in ascending order and without infinity.</param>
/// <param name="labels">The names of its labels.</param>
public sealed class HistogramMetric(string name, string help, IEnumerable<double> buckets, params string[] labels)
    : Metric(new MetricFamily(name, "histogram", help, labels, [.. buckets]))
{
    /// <summary>Records an observation.</summary>
    /// <param name="value">A finite number.</param>
    /// <param name="labels">One value for each declared label.</param>
    public void Observe(double value, params string[] labels) => Family.Update(labels, value, isAbsolute: false);
}
