namespace MgrPlatform.Plugins.Diagnose;

/// <summary>The health checks that name their own cause. No analysis examines them, but they do not fail a diagnosis.</summary>
internal static class AdvisoryChecks
{
    /// <summary>Null for every other check.</summary>
    public static string? FindReason(string code) => code switch
    {
        "AUTH_INSECURE_GLOBAL_ID_RECLAIM" or "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED" or "DASHBOARD_DEBUG"
            or "AUTH_EMERGENCY_CIPHERS_SET" or "AUTH_INSECURE_CLIENT_KEY_TYPE" or "AUTH_INSECURE_KEYS_ALLOWED"
            or "AUTH_INSECURE_KEYS_CREATABLE" or "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE" or "AUTH_INSECURE_SERVICE_KEY_TYPE"
            or "AUTH_INSECURE_SERVICE_TICKETS" =>
            "It reports a security risk.",
        "POOL_TOO_FEW_PGS" or "POOL_TOO_MANY_PGS" or "TOO_FEW_PGS" or "MANY_OBJECTS_PER_PG" or "POOL_PG_NUM_NOT_POWER_OF_TWO"
            or "TOO_MANY_PGS" or "POOL_TARGET_SIZE_BYTES_OVERCOMMITTED" or "POOL_HAS_TARGET_SIZE_BYTES_AND_RATIO" =>
            "It is advice on the number of PGs.",
        "POOL_APP_NOT_ENABLED" or "POOL_NO_REDUNDANCY" or "OLD_CRUSH_TUNABLES" or "OLD_CRUSH_STRAW_CALC_VERSION"
            or "TOO_FEW_OSDS" or "OSD_NO_DOWN_OUT_INTERVAL" or "MON_MSGR2_NOT_ENABLED" or "TELEMETRY_CHANGED" or "POOL_SCRUB_FLAGS" =>
            "It reports a setting, and not a failure.",
        _ => null,
    };
}
