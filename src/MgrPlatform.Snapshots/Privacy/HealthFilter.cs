using System.Text.Json.Nodes;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Filters the texts of <c>health detail</c> by the check's code. Severities and counts always stay.</summary>
internal static class HealthFilter
{
    private const string Removed = "(the text is not in the snapshot)";

    /// <summary>Ceph's checks whose summary consists of counts and fixed words. Their details can contain names.</summary>
    private static readonly HashSet<string> Counting =
    [
        "OSD_DOWN", "OSD_ORPHAN", "OSD_FLAGS", "OSDMAP_FLAGS", "OSD_FULL", "OSD_BACKFILLFULL", "OSD_NEARFULL", "OSD_OUT_OF_ORDER_FULL",
        "OSD_SCRUB_ERRORS", "OSD_TOO_MANY_REPAIRS", "OSD_UPGRADE_FINISHED", "OSD_FILESTORE", "OSD_SLOW_PING_TIME_BACK",
        "OSD_SLOW_PING_TIME_FRONT", "PG_AVAILABILITY", "PG_DEGRADED", "PG_DAMAGED", "PG_BACKFILL_FULL", "PG_RECOVERY_FULL",
        "PG_NOT_SCRUBBED", "PG_NOT_DEEP_SCRUBBED", "PG_SLOW_SNAP_TRIMMING", "OBJECT_MISPLACED", "OBJECT_UNFOUND", "LARGE_OMAP_OBJECTS",
        "POOL_FULL", "POOL_NEARFULL", "POOL_NEAR_FULL", "POOL_BACKFILLFULL", "POOL_APP_NOT_ENABLED", "POOL_NO_REDUNDANCY",
        "POOL_TOO_FEW_PGS", "POOL_TOO_MANY_PGS", "POOL_PG_NUM_NOT_POWER_OF_TWO", "POOL_TARGET_SIZE_BYTES_OVERCOMMITTED", "SMALLER_PGP_NUM",
        "TOO_FEW_PGS", "TOO_MANY_PGS", "TOO_FEW_OSDS", "MANY_OBJECTS_PER_PG", "CACHE_POOL_NO_HIT_SET", "CACHE_POOL_NEAR_FULL",
        "OLD_CRUSH_TUNABLES", "FS_DEGRADED", "FS_WITH_FAILED_MDS", "MDS_ALL_DOWN", "MDS_DAMAGE", "MDS_UP_LESS_THAN_MAX",
        "MDS_INSUFFICIENT_STANDBY", "MDS_SLOW_REQUEST", "MDS_SLOW_METADATA_IO", "MDS_TRIM", "MDS_CACHE_OVERSIZED", "MDS_CLIENT_RECALL",
        "MDS_CLIENT_LATE_RELEASE", "BLUEFS_SPILLOVER", "BLUESTORE_SLOW_OP_ALERT", "BLUESTORE_SPURIOUS_READ_ERRORS", "DEVICE_HEALTH",
        "DEVICE_HEALTH_IN_USE", "DEVICE_HEALTH_TOOMANY", "RECENT_CRASH", "RECENT_MGR_MODULE_CRASH", "MGR_DOWN", "MON_NETSPLIT",
        .. Pseudonyms.StandardTypes.Select(static type => $"OSD_{type.ToUpperInvariant()}_DOWN"),
    ];

    /// <summary>Checks whose summary can name a daemon.</summary>
    private static readonly HashSet<string> Naming =
    [
        "MON_DOWN", "MON_CLOCK_SKEW", "MON_DISK_LOW", "MON_DISK_CRIT", "MON_DISK_BIG", "MON_DISK_SLOW", "MON_MSGR2_NOT_ENABLED", "SLOW_OPS",
        "DAEMON_OLD_VERSION", "AUTH_INSECURE_GLOBAL_ID_RECLAIM", "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED",
    ];

    /// <summary>Ceph's checks that quote a module's error, which can be a URL with a password.</summary>
    private static readonly HashSet<string> Quoting = ["MGR_MODULE_ERROR", "MGR_MODULE_DEPENDENCY"];

    public static JsonObject? RemoveFreeText(JsonObject? health) => Rewrite(health, static code => code, IsCephText, IsCephText);

    public static JsonObject? Anonymize(JsonObject? health, Pseudonyms names) => Rewrite(
        health, code => IsCephText(code) || Quoting.Contains(code) ? code : names.HealthCheck(code), Counting.Contains, static _ => false);

    private static bool IsCephText(string code) => Counting.Contains(code) || Naming.Contains(code);

    private static JsonObject? Rewrite(
        JsonObject? health, Func<string, string> rename, Predicate<string> keepsSummary, Predicate<string> keepsDetail)
    {
        if (health is null)
        {
            return null;
        }

        var checks = new JsonObject();
        foreach (var (code, check) in health["checks"] as JsonObject ?? [])
        {
            checks[rename(code)] = new JsonObject
            {
                ["severity"] = Copy(check, "severity"),
                ["summary"] = new JsonObject
                {
                    ["message"] = keepsSummary(code) ? Copy(check?["summary"], "message") : Removed,
                    ["count"] = Copy(check?["summary"], "count"),
                },
                ["detail"] = keepsDetail(code) ? Copy(check, "detail") : new JsonArray(),
                ["muted"] = Copy(check, "muted"),
            };
        }

        var mutes = new JsonArray();
        foreach (var mute in (health["mutes"] as JsonArray ?? []).OfType<JsonObject>())
        {
            var code = mute["code"]?.ToString() ?? "";
            var copy = mute.DeepClone();
            copy["code"] = rename(code);
            copy["summary"] = keepsSummary(code) ? Copy(mute, "summary") : Removed;
            mutes.Add(copy);
        }

        return new JsonObject { ["status"] = Copy(health, "status"), ["checks"] = checks, ["mutes"] = mutes };
    }

    private static JsonNode? Copy(JsonNode? owner, string name) => owner?[name]?.DeepClone();
}
