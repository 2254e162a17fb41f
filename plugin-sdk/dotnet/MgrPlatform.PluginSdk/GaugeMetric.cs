using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>A <see cref="Metric"/> that can rise and fall.</summary>
/// <param name="name">The name, without the module's prefix: <c>queue_length</c>.</param>
/// <param name="help">What it measures, in one sentence.</param>
/// <param name="labels">The names of its labels.</param>
public sealed class GaugeMetric(string name, string help, params string[] labels)
    : Metric(new MetricFamily(name, "gauge", help, labels, buckets: null))
{
    /// <summary>Sets the value of a series.</summary>
    /// <param name="value">A finite number.</param>
    /// <param name="labels">One value for each declared label.</param>
    public void Set(double value, params string[] labels) => Family.Update(labels, value, isAbsolute: true);

    /// <summary>Adds to a series, which starts from zero.</summary>
    /// <param name="amount">A finite number, which can be negative.</param>
    /// <param name="labels">One value for each declared label.</param>
    public void Add(double amount, params string[] labels) => Family.Update(labels, amount, isAbsolute: false);
}
