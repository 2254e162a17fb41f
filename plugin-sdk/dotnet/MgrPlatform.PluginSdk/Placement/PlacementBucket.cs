using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A CRUSH bucket, such as a host or a rack.</summary>
public sealed class PlacementBucket
{
    internal PlacementBucket(JsonElement json)
    {
        Name = json.GetProperty("name").GetString()!;
        Type = json.GetProperty("type").GetString()!;
        CrushWeight = json.GetProperty("crush_weight").GetDouble();
        Osds = json.GetProperty("osds").GetIds();
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Its type, such as <c>host</c>.</summary>
    public string Type { get; }

    /// <summary>The sum of its items' weights.</summary>
    public double CrushWeight { get; }

    /// <summary>The OSDs below it, at any depth.</summary>
    public IReadOnlyList<int> Osds { get; }
}
