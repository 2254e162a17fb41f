using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What a step knows about the cluster.</summary>
internal sealed record ClusterView(PlacementModel Model, PlanOptions Options, DateTimeOffset Now)
{
    /// <summary>The flags of the OSD map.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>The number of PGs that each OSD reports, including those that it is still deleting.</summary>
    public IReadOnlyDictionary<int, int> StoredPgs { get; init; } = new Dictionary<int, int>();
}
