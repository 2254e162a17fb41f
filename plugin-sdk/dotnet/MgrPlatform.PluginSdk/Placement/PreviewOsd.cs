using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>An empty OSD that a preview adds.</summary>
public sealed class PreviewOsd
{
    /// <summary>Its capacity.</summary>
    public required long Size { get; init; }

    /// <summary>Its weight in the CRUSH tree.</summary>
    public required double CrushWeight { get; init; }

    /// <summary>The names of the buckets above it, by type. Missing buckets are created.</summary>
    public required IReadOnlyDictionary<string, string> Location { get; init; }

    /// <summary>Its device class.</summary>
    public string? DeviceClass { get; init; }

    /// <summary>The usage that belongs to no PG, such as a DB device.</summary>
    public long Fixed { get; init; }

    internal JsonObject ToJson() => new()
    {
        ["size"] = Size,
        ["crush_weight"] = CrushWeight,
        ["location"] = new JsonObject(Location.Select(static bucket => PlacementChange.Member(bucket.Key, bucket.Value))),
        ["device_class"] = DeviceClass,
        ["fixed"] = Fixed,
    };
}
