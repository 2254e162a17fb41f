using MgrPlatform.Snapshots;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>
/// Chooses the options of the source cluster that a replica takes: those about placement, pools, health and the storage daemons. Options
/// for networks, authentication, logs and other modules could make the replica contact the source's hosts, or keep it from starting.
/// </summary>
internal static class OptionFilter
{
    private const int MaxTextLength = 256;

    private static readonly string[] Prefixes =
    [
        "osd_", "bluestore_", "bluefs_", "bdev_", "mds_", "rbd_", "rgw_", "mon_osd_", "mon_pg_", "mon_pool_", "mon_max_", "mon_warn_",
        "mon_allow_", "mon_reweight_", "mon_target_", "mon_cache_", "mon_crush_", "mon_fake_", "mon_health_max_", "mgr_max_pg_",
        "target_max_misplaced_ratio", "mgr/balancer/", "mgr/pg_autoscaler/",
    ];

    /// <summary>Simulated daemons send their beacons at the default intervals.</summary>
    private static readonly string[] BeaconTimeouts = ["mon_osd_report_timeout", "mds_beacon_grace"];

    public static bool IsApplied(SnapshotOption option) =>
        Array.Exists(Prefixes, prefix => option.Name.StartsWith(prefix, StringComparison.Ordinal))
        && !BeaconTimeouts.Contains(option.Name)
        && IsMadeOf(option.Name, "_/")
        && option.Section.Length > 0 && IsMadeOf(option.Section, "_.-")
        && IsMadeOf(option.Mask, "_.-:/")
        && IsMadeOf(option.Value, "_.-+, ") && option.Value.Count(static c => c == '.') <= 1;

    private static bool IsMadeOf(string text, string punctuation) =>
        text.Length <= MaxTextLength && text.All(c => char.IsAsciiLetterOrDigit(c) || punctuation.Contains(c, StringComparison.Ordinal));
}
