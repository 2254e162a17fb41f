using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>One step of a CRUSH rule that chooses buckets or OSDs.</summary>
public sealed class RuleLevel
{
    internal RuleLevel(JsonElement json)
    {
        Root = json.GetProperty("root").GetString()!;
        DeviceClass = json.GetProperty("device_class").GetString()!;
        Type = json.GetProperty("type").GetString()!;
        Shards = json.GetProperty("shards").GetInt32();
        MaxShards = json.GetProperty("max_shards").GetInt32();
        Needed = json.GetProperty("needed").GetInt32();
        Weights = json.GetProperty("weights").GetMap(static item => item.GetDouble());
        Rarest = json.GetProperty("rarest").GetString();
        RarestChance = json.GetProperty("rarest_chance").GetDouble();
    }

    /// <summary>The bucket that the rule takes.</summary>
    public string Root { get; }

    /// <summary>The class that the rule takes; empty for all classes.</summary>
    public string DeviceClass { get; }

    /// <summary>The type that the step chooses, such as <c>host</c> or <c>osd</c>.</summary>
    public string Type { get; }

    /// <summary>The number of shards that it places.</summary>
    public int Shards { get; }

    /// <summary>How many of them it puts in one item.</summary>
    public int MaxShards { get; }

    /// <summary>The number of items that it needs below the root.</summary>
    public int Needed { get; }

    /// <summary>By name, the items that have usable OSDs, with the CRUSH weight of those.</summary>
    public IReadOnlyDictionary<string, double> Weights { get; }

    /// <summary>The item that an attempt finds least often; null if there is none.</summary>
    public string? Rarest { get; }

    /// <summary>The chance of that, from 0 to 1.</summary>
    public double RarestChance { get; }
}
