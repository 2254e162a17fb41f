using MgrPlatform.Snapshots;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>
/// Chooses the options of the source cluster that a replica takes: those about placement, pools, health, storage daemons and modules.
/// Options for networks, authentication and logs could make the replica contact the source's hosts, or keep it from starting.
/// </summary>
internal static class OptionFilter
{
    private const int MaxTextLength = 256;

    private static readonly string[] Prefixes =
    [
        "osd_", "bluestore_", "bluefs_", "bdev_", "mds_", "rbd_", "rgw_", "mon_osd_", "mon_pg_", "mon_pool_", "mon_max_", "mon_warn_",
        "mon_allow_", "mon_reweight_", "mon_target_", "mon_cache_", "mon_crush_", "mon_fake_", "mon_health_max_", "mgr_max_pg_",
        "target_max_misplaced_ratio",
    ];

    /// <summary>Simulated daemons send their beacons at the default intervals.</summary>
    private static readonly string[] BeaconTimeouts = ["mon_osd_report_timeout", "mds_beacon_grace"];

    /// <summary>A file must not make a module listen or connect, or widen its sandbox.</summary>
    private static readonly string[] RefusedWords =
    [
        "telemetry", "dashboard", "rest", "addr", "address", "host", "hostname", "port", "server", "url", "endpoint", "proxy", "ssl", "tls",
        "sandbox",
    ];

    public static bool IsApplied(SnapshotOption option) =>
        (Array.Exists(Prefixes, prefix => option.Name.StartsWith(prefix, StringComparison.Ordinal)) || IsLocalModuleOption(option.Name))
        && !BeaconTimeouts.Contains(option.Name)
        && IsMadeOf(option.Name, "_/")
        && option.Section.Length > 0 && IsMadeOf(option.Section, "_.-")
        && IsMadeOf(option.Mask, "_.-:/")
        && IsMadeOf(option.Value, "_.-+, =*%") && option.Value.Count(static c => c == '.') <= 1;

    private static bool IsLocalModuleOption(string name) =>
        name.Split('/') is ["mgr", _, _] && !name.Split('/', '_').Intersect(RefusedWords, StringComparer.OrdinalIgnoreCase).Any();

    private static bool IsMadeOf(string text, string punctuation) =>
        text.Length <= MaxTextLength && text.All(c => char.IsAsciiLetterOrDigit(c) || punctuation.Contains(c, StringComparison.Ordinal));
}
