using System.Collections.Immutable;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>New OSDs for a PG. It does not refer to a model, so it can be kept between steps.</summary>
/// <param name="Bytes">The data that it copies.</param>
internal sealed record Remap(string Pg, ImmutableArray<int> From, ImmutableArray<int> To, long Bytes = 0);
