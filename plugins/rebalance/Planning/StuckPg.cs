using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>A PG that cannot leave the OSDs to drain.</summary>
internal sealed record StuckPg(PlacementPg Pg, StuckCause Cause, string Reason);
