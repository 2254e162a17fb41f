namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <param name="Moves">The most useful come first. Any subset, in any order, is legal and takes no OSD over backfillfull.</param>
/// <param name="Limits">What limits the gain, as sentences.</param>
internal sealed record Plan(
    IReadOnlyList<PgMove> Moves, IReadOnlyList<SpaceEstimate> Space, IReadOnlyList<OsdUsage> Osds, IReadOnlyList<string> Limits)
{
    public long Bytes => Moves.Sum(static move => move.Bytes);
}
