using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>The cluster without or with a change.</summary>
public sealed class PreviewState
{
    internal PreviewState(JsonElement json)
    {
        InactivePgs = json.GetProperty("inactive_pgs").GetInt32();
        DegradedPgs = json.GetProperty("degraded_pgs").GetInt32();
        FullestOsd = (int?)json.GetProperty("fullest_osd").GetSize();
        Fullest = json.GetProperty("fullest").GetRatio();
        MostPgsOsd = (int?)json.GetProperty("most_pgs_osd").GetSize();
        MostPgs = json.GetProperty("most_pgs").GetInt32();
        Free = json.GetProperty("free").GetMap(static item => item.GetSize());
        Space = json.GetProperty("space").GetList(static item => new PreviewSpace(item));
        FailuresChecked = json.GetProperty("failures_checked").GetMap(static item => item.GetInt32());
        Failures = json.GetProperty("failures").GetList(static item => new PreviewFailure(item));
    }

    /// <summary>The number of PGs that serve no I/O.</summary>
    public int InactivePgs { get; }

    /// <summary>The number of PGs that lack a shard after all backfill.</summary>
    public int DegradedPgs { get; }

    /// <summary>The fullest OSD after all backfill; null if it is unknown.</summary>
    public int? FullestOsd { get; }

    /// <summary>Its utilization, where 1 is full.</summary>
    public double? Fullest { get; }

    /// <summary>The OSD with the most PGs.</summary>
    public int? MostPgsOsd { get; }

    /// <summary>Their number.</summary>
    public int MostPgs { get; }

    /// <summary>By pool name, what clients can write.</summary>
    public IReadOnlyDictionary<string, long?> Free { get; }

    /// <summary>The capacity of each group of pools.</summary>
    public IReadOnlyList<PreviewSpace> Space { get; }

    /// <summary>The number of simulated failures, by type.</summary>
    public IReadOnlyDictionary<string, int> FailuresChecked { get; }

    /// <summary>Those that the cluster does not survive.</summary>
    public IReadOnlyList<PreviewFailure> Failures { get; }
}
