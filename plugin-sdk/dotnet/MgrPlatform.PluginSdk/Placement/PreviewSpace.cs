using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>The capacity of pools that use the same OSDs.</summary>
public sealed class PreviewSpace
{
    internal PreviewSpace(JsonElement json)
    {
        Pools = json.GetProperty("pools").GetList(static item => item.GetString()!);
        Stored = json.GetProperty("stored").GetSize();
        Usable = json.GetProperty("usable").GetSize();
        UsableBalanced = json.GetProperty("usable_balanced").GetSize();
    }

    /// <summary>Their names.</summary>
    public IReadOnlyList<string> Pools { get; }

    /// <summary>What they store.</summary>
    public long? Stored { get; }

    /// <summary>What they can store.</summary>
    public long? Usable { get; }

    /// <summary>What they could store if the OSDs were evenly full.</summary>
    public long? UsableBalanced { get; }
}
