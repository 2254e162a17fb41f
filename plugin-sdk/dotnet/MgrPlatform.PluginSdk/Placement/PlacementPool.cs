using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A pool with its PGs, and what its CRUSH rule allows.</summary>
public sealed class PlacementPool
{
    internal PlacementPool(JsonElement json, PoolRule[] rules, string[] states)
    {
        Compiled = rules[json.GetProperty("rule").GetInt32()];
        Id = json.GetProperty("id").GetInt64();
        Name = json.GetProperty("name").GetString()!;
        Size = json.GetProperty("size").GetInt32();
        MinSize = json.GetProperty("min_size").GetInt32();
        DataShards = json.GetProperty("data_shards").GetInt32();
        IsErasure = json.GetProperty("is_erasure").GetBoolean();
        Free = json.GetProperty("free").GetSize();
        Pgs = [.. json.GetProperty("pgs").EnumerateArray().Select((row, seed) => new PlacementPg(this, seed, row, states))];
    }

    /// <summary>The pool's number.</summary>
    public long Id { get; }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The number of shards or replicas of each PG.</summary>
    public int Size { get; }

    /// <summary>How many of them a PG needs to be active.</summary>
    public int MinSize { get; }

    /// <summary>The erasure code's k; 1 for a replicated pool.</summary>
    public int DataShards { get; }

    /// <summary>Whether it is erasure-coded.</summary>
    public bool IsErasure { get; }

    /// <summary>What clients can write after all pending backfill until one of its OSDs is full; null if it is unknown.</summary>
    public long? Free { get; }

    /// <summary>The name of its CRUSH rule.</summary>
    public string Rule => Compiled.Name;

    /// <summary>Why the rule is not understood, so that no shard can move; otherwise null.</summary>
    public string? Unsupported => Compiled.Unsupported;

    /// <summary>By shard position, the OSDs that are up, in, and have weight in the rule's root and class.</summary>
    public IReadOnlyList<IReadOnlySet<int>> Allowed => Compiled.Allowed;

    /// <summary>The rule's levels above the OSDs, outermost first.</summary>
    public IReadOnlyList<PlacementLimit> Limits => Compiled.Limits;

    /// <summary>What the rule needs and lacks; null if the rule does not exist.</summary>
    public RuleNeeds? Needs => Compiled.Needs;

    /// <summary>By PG number.</summary>
    public IReadOnlyList<PlacementPg> Pgs { get; }

    internal PoolRule Compiled { get; }
}
