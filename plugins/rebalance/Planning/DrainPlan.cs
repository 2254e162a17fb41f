namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <param name="Moves">Any subset, in any order, is legal and takes no OSD over backfillfull.</param>
internal sealed record DrainPlan(IReadOnlyList<PgMove> Moves, IReadOnlyList<OsdUsage> Osds, IReadOnlyList<StuckPg> Stuck)
{
    public long Bytes => Moves.Sum(static move => move.Bytes);
}
