using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A bucket that has too few usable items for a step of a CRUSH rule.</summary>
public sealed class RuleShortage
{
    internal RuleShortage(JsonElement json)
    {
        Root = json.GetProperty("root").GetString()!;
        DeviceClass = json.GetProperty("device_class").GetString()!;
        Type = json.GetProperty("type").GetString()!;
        Bucket = json.GetProperty("bucket").GetString()!;
        Needed = json.GetProperty("needed").GetInt32();
        Usable = json.GetProperty("usable").GetList(static item => item.GetString()!);
        Excluded = json.GetProperty("excluded").GetList<IReadOnlyList<int>>(static item => item.GetIds());
    }

    /// <summary>The bucket that the rule takes.</summary>
    public string Root { get; }

    /// <summary>The class that the rule takes; empty for all classes.</summary>
    public string DeviceClass { get; }

    /// <summary>The type that the step chooses, such as <c>host</c> or <c>osd</c>.</summary>
    public string Type { get; }

    /// <summary>The type and name of the bucket, such as <c>rack r1</c>.</summary>
    public string Bucket { get; }

    /// <summary>The number of items that the step needs in it.</summary>
    public int Needed { get; }

    /// <summary>The names of the items that it finds.</summary>
    public IReadOnlyList<string> Usable { get; }

    /// <summary>For each other item that has such OSDs, those that are out or have no weight.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Excluded { get; }
}
