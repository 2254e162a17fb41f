using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Defaults that the built-in option tables of Ceph 16.2, 18.2 and 20.2 do not have.</summary>
internal static class ReleaseDefaults
{
    private static readonly Dictionary<string, string> None = [];
    private static readonly Dictionary<string, string> Quincy = new() { ["osd_max_scrubs"] = "1" };
    private static readonly Dictionary<string, string> Squid = new() { ["osd_scrub_load_threshold"] = "0.500000" };
    private static readonly Dictionary<string, string> Umbrella = new() { ["mon_max_pg_per_osd"] = "500" };

    /// <summary>They are the same in Ceph 16.2 and 20.2.</summary>
    public static IReadOnlyDictionary<string, string> Balancer { get; } = new Dictionary<string, string>
    {
        ["mgr/balancer/active"] = "true",
        ["mgr/balancer/mode"] = "upmap",
        ["mgr/balancer/upmap_max_deviation"] = "5",
    };

    /// <summary>The known differences between a release and the table that is used for it.</summary>
    public static IReadOnlyDictionary<string, string> ChangedIn(Release release) => release switch
    {
        Release.Quincy => Quincy,
        Release.Squid => Squid,
        >= Release.Umbrella => Umbrella,
        _ => None,
    };
}
