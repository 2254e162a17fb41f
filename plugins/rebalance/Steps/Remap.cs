using System.Collections.Immutable;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>New OSDs for a PG. It does not refer to a model, so it can be kept between steps.</summary>
/// <param name="Bytes">The data that it copies.</param>
internal sealed record Remap(string Pg, ImmutableArray<int> From, ImmutableArray<int> To, long Bytes = 0)
{
    /// <summary>Whether it cancels a move, and so copies nothing.</summary>
    public bool IsCancellation { get; init; }

    public static Remap Cancel(PlacementPg pg, ImmutableArray<int> to) => new(pg.Id, pg.Mapped, to) { IsCancellation = true };

    public static Remap Of(PgMove move) => new(move.Pg.Id, move.Pg.Mapped, move.Mapped, move.Bytes);
}
