namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The mapping of a PG: its up and acting sets, and their primaries.</summary>
/// <param name="Up">The up set. In an erasure-coded pool, <see cref="Crush.CrushMapper.NoDevice"/> marks a missing shard.</param>
/// <param name="Acting">The OSDs that serve the PG now. It differs from the up set while the PG has a <c>pg_temp</c>.</param>
/// <param name="UpPrimary">-1 if there is none. The same applies to the acting primary.</param>
public sealed record PgPlacement(IReadOnlyList<int> Up, int UpPrimary, IReadOnlyList<int> Acting, int ActingPrimary)
{
    /// <summary>The mapping of a PG that does not exist.</summary>
    public static readonly PgPlacement None = new([], -1, [], -1);
}
