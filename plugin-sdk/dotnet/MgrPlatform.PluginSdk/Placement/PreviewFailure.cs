using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A failure that the cluster does not survive.</summary>
public sealed class PreviewFailure
{
    internal PreviewFailure(JsonElement json)
    {
        Type = json.GetProperty("type").GetString()!;
        Name = json.GetProperty("name").GetString()!;
        StoppedPgs = json.GetProperty("stopped_pgs").GetInt32();
        Pools = json.GetProperty("pools").GetList(static item => item.GetString()!);
        IsExpected = json.GetProperty("is_expected").GetBoolean();
        FullestOsd = (int?)json.GetProperty("fullest_osd").GetSize();
        Fullest = json.GetProperty("fullest").GetRatio();
    }

    /// <summary><c>osd</c>, a bucket type, or <c>machine</c> for OSDs with the same <c>hostname</c>.</summary>
    public string Type { get; }

    /// <summary>What fails.</summary>
    public string Name { get; }

    /// <summary>The number of PGs that stop serving I/O.</summary>
    public int StoppedPgs { get; }

    /// <summary>The pools of those PGs.</summary>
    public IReadOnlyList<string> Pools { get; }

    /// <summary>Whether the pools are expected to survive such a failure.</summary>
    public bool IsExpected { get; }

    /// <summary>The OSD that the recovery takes furthest above <c>backfillfull</c>; null if there is none.</summary>
    public int? FullestOsd { get; }

    /// <summary>Its utilization, where 1 is full.</summary>
    public double? Fullest { get; }
}
