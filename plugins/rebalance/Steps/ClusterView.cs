using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What a step knows about the cluster.</summary>
internal sealed record ClusterView(PlacementModel Model, PlanOptions Options, DateTimeOffset Now)
{
    /// <summary>The flags of the OSD map.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>For a continuous job, the drained OSDs that no drain job is responsible for any more.</summary>
    public IReadOnlySet<int> KeptEmpty { get; init; } = new HashSet<int>();

    /// <summary>For a job that undoes another, the moves that are left.</summary>
    public UndoPlan Undo { get; init; } = new([], []);
}
