using System.Collections.Immutable;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>All that a plan changes in one PG, which is one monitor command.</summary>
/// <param name="Mapped">The PG's OSDs afterwards.</param>
internal sealed record PgMove(PlacementPg Pg, ImmutableArray<int> Mapped, IReadOnlyList<Transfer> Transfers)
{
    /// <summary>A plan never moves a PG of unknown size.</summary>
    public long Bytes => Pg.ShardBytes.GetValueOrDefault() * Transfers.Count;

    public static PlacementChange ToChange(IEnumerable<PgMove> moves) =>
        new() { Mapped = moves.ToDictionary(static move => move.Pg.Id, static IReadOnlyList<int> (move) => move.Mapped) };
}
