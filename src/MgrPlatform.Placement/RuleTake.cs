namespace MgrPlatform.Placement;

/// <summary>The shard positions that the steps from one <c>take</c> to its <c>emit</c> fill.</summary>
/// <param name="Reached">The OSDs to which those steps can give data, whether they are up and in or not.</param>
internal sealed record RuleTake(int First, int Count, HashSet<int> Reached);
