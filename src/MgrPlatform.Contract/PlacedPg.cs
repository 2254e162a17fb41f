namespace MgrPlatform.Contract;

/// <summary>The OSDs of a PG. In an erasure-coded pool 2147483647 marks a gap; a primary is -1 when there is none.</summary>
/// <param name="Up">Where it belongs.</param>
/// <param name="Acting">The OSDs that serve it now. Differs from <paramref name="Up"/> while data moves.</param>
public sealed record PlacedPg(IReadOnlyList<int> Up, int UpPrimary, IReadOnlyList<int> Acting, int ActingPrimary);
