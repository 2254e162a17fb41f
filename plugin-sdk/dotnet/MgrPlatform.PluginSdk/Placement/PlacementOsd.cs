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
        Fixed = json.GetProperty("fixed").GetSize();
        Undeleted = json.GetProperty("undeleted").GetSize();
        PgCount = json.GetProperty("pg_count").GetInt32();
        UndeletedPgs = json.GetProperty("undeleted_pgs").GetInt32();
        MaxPgs = (int?)json.GetProperty("max_pgs").GetSize();
        IsDrained = json.GetProperty("is_drained").GetBoolean();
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

    /// <summary>Its usage after all pending backfill and deletion: its shards and <see cref="Fixed"/>.</summary>
    public long? Projected { get; }

    /// <summary>The usage that belongs to no PG, such as a DB device; null if its reports do not show that.</summary>
    public long? Fixed { get; }

    /// <summary>The usage of PGs that have left it and await deletion; null if its reports do not show that.</summary>
    public long? Undeleted { get; }

    /// <summary>The PGs that count against <see cref="MaxPgs"/>: those that it holds, receives or has not deleted yet.</summary>
    public int PgCount { get; }

    /// <summary>How many of <see cref="PgCount"/> await deletion.</summary>
    public int UndeletedPgs { get; }

    /// <summary>The PG count at which it refuses further PGs, which then block I/O; null if its options are unknown.</summary>
    public int? MaxPgs { get; }

    /// <summary>Whether the cluster marks it as drained, so that no module should move data to it.</summary>
    public bool IsDrained { get; }
}
