using MgrPlatform.Consensus;

namespace MgrPlatform.Simulation.Bugs;

/// <summary>A new quorum waits only for <c>mon_lease</c>, although its members promised a longer lease. It needs slow hardware.</summary>
public sealed class NoWaitForLongLease : PlantedBug
{
    public override QuorumOptions Options(QuorumOptions options) => options with { EnforcesLongLeases = false };
}
