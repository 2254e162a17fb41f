namespace MgrPlatform.Placement.Rules;

/// <summary>One step of a rule that chooses buckets or OSDs.</summary>
/// <param name="Root">The item of its <c>take</c>, which can be a shadow bucket.</param>
/// <param name="Shards">How many shards that take places.</param>
/// <param name="MaxShards">In one chosen item.</param>
/// <param name="Backtracks">Whether CRUSH tries another item when the later steps fail in one, which only MSR rules do.</param>
internal sealed record RuleChoice(int Root, int Type, int Shards, int MaxShards, bool Backtracks)
{
    public int CountNeeded(int shards) => (shards + MaxShards - 1) / MaxShards;
}

/// <summary>A bucket that has too few usable items for a step.</summary>
internal sealed record Shortage(RuleChoice Choice, int Bucket, int Needed, List<int> Usable, List<int> Unusable);
