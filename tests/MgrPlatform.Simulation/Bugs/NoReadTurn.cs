using MgrPlatform.Consensus;

namespace MgrPlatform.Simulation.Bugs;

/// <summary>The leader begins the next round at once, although the last one has outlasted the lease. It needs stalling disks.</summary>
public sealed class NoReadTurn : PlantedBug
{
    public override QuorumOptions Options(QuorumOptions options) => options with { GivesReadTurns = false };
}
