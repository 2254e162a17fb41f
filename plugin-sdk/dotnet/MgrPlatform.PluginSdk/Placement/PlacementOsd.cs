using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>An OSD in a <see cref="PlacementModel"/>. Sizes are in bytes, and null if they are unknown.</summary>
public sealed class PlacementOsd
{
    internal PlacementOsd(JsonElement json)
    {
        Id = json.GetProperty("id").GetInt32();
        IsUp = json.GetProperty("is_up").GetBoolean();
        IsIn = json.GetProperty("is_in").GetBoolean();
        Reweight = json.GetProperty("reweight").GetDouble();
        CrushWeight = json.GetProperty("crush_weight").GetDouble();
        DeviceClass = json.GetProperty("device_class").GetString();
        Location = json.GetProperty("location").GetTexts();
        Size = json.GetProperty("size").GetSize();
        Used = json.GetProperty("used").GetSize();
        Projected = json.GetProperty("projected").GetSize();
    }

    /// <summary>The OSD's number.</summary>
    public int Id { get; }

    /// <summary>Whether it is up.</summary>
    public bool IsUp { get; }

    /// <summary>Whether it is in.</summary>
    public bool IsIn { get; }

    /// <summary>From 0 (out) to 1.</summary>
    public double Reweight { get; }

    /// <summary>Its weight in the CRUSH tree, without weight sets.</summary>
    public double CrushWeight { get; }

    /// <summary>Null if it has none.</summary>
    public string? DeviceClass { get; }

    /// <summary>The names of the buckets above it, by type.</summary>
    public IReadOnlyDictionary<string, string> Location { get; }

    /// <summary>Its capacity.</summary>
    public long? Size { get; }

    /// <summary>Its raw usage, as in <c>osd df</c>.</summary>
    public long? Used { get; }

    /// <summary>Its usage after all pending backfill. A partly copied shard is added in full.</summary>
    public long? Projected { get; }
}
