namespace MgrPlatform.Contract;

/// <param name="Moves">The number of PG replicas that are moved.</param>
/// <param name="Items">
/// The complete new upmaps by PG (<c>1.a</c>): which OSD replaces which. Empty for a PG whose upmaps are removed.
/// </param>
public sealed record UpmapPlan(int Moves, IReadOnlyDictionary<string, IReadOnlyList<(int From, int To)>> Items);
