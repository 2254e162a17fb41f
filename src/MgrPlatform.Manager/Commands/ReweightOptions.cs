using MgrPlatform.Configuration;
using MgrPlatform.Manager.Basics;

namespace MgrPlatform.Manager.Commands;

/// <summary>The limits of <c>reweight-by-…</c>. Option names and defaults are those of Ceph 16.2.</summary>
public sealed record ReweightOptions(ConfigSnapshot? Config = null)
{
    /// <summary><c>mon_reweight_max_change</c>.</summary>
    public double MaxChange { get; init; } = Config.GetOrDefault(ManagerKeys.ReweightMaxChange);

    /// <summary><c>mon_reweight_max_osds</c>.</summary>
    public int MaxOsds { get; init; } = Config.GetOrDefault(ManagerKeys.ReweightMaxOsds);

    /// <summary><c>mon_reweight_min_bytes_per_osd</c>.</summary>
    public long MinBytesPerOsd { get; init; } = Config.GetOrDefault(ManagerKeys.ReweightMinBytesPerOsd);

    /// <summary><c>mon_reweight_min_pgs_per_osd</c>.</summary>
    public int MinPgsPerOsd { get; init; } = Config.GetOrDefault(ManagerKeys.ReweightMinPgsPerOsd);
}
