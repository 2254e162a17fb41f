using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>A <see cref="Metric"/> that only rises. It starts from zero when the module starts.</summary>
/// <param name="name">The name, without the module's prefix: <c>flaps_total</c>.</param>
/// <param name="help">What it measures, in one sentence.</param>
/// <param name="labels">The names of its labels.</param>
public sealed class CounterMetric(string name, string help, params string[] labels)
    : Metric(new MetricFamily(name, "counter", help, labels, buckets: null))
{
    /// <summary>Adds 1 to a series.</summary>
    /// <param name="labels">One value for each declared label.</param>
    public void Increment(params string[] labels) => Add(1, labels);

    /// <summary>Adds to a series.</summary>
    /// <param name="amount">A finite number that is not negative.</param>
    /// <param name="labels">One value for each declared label.</param>
    public void Add(double amount, params string[] labels)
    {
        if (amount < 0)
        {
            throw new ArgumentOutOfRangeException(nameof(amount), amount, $"the counter {Name} cannot decrease; use a gauge");
        }

        Family.Update(labels, amount, isAbsolute: false);
    }
}
