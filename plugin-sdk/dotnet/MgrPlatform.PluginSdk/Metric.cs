using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>
/// A metric that the <c>prometheus</c> module exports as <c>ceph_module_MODULE_NAME</c>. To declare one, keep it in an instance field
/// or automatic property of the module's class, of an object that it holds or of a singleton service, or return it from
/// <c>DeclareMetrics</c>. Updates are thread-safe and never wait for the manager.
/// A series exists from its first update until it is removed or the module stops.
/// </summary>
public abstract class Metric
{
    private protected Metric(MetricFamily family) => Family = family;

    /// <summary>The metric's name, without the module's prefix.</summary>
    public string Name => Family.Name;

    /// <summary>What the values measure.</summary>
    public MetricUnit Unit { get; init; }

    internal MetricFamily Family { get; }

    /// <summary>Removes a series, for example that of a deleted pool. It need not exist.</summary>
    /// <param name="labels">One value for each declared label.</param>
    public void Remove(params string[] labels) => Family.Remove(labels);

    /// <summary>Removes all series.</summary>
    public void Clear() => Family.Clear();
}
