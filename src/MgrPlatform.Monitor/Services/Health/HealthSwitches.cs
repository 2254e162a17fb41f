using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>Applies the Ceph options that disable individual health checks.</summary>
internal static class HealthSwitches
{
    private static readonly Dictionary<string, string> Options = new()
    {
        ["CACHE_POOL_NO_HIT_SET"] = "mon_warn_on_cache_pools_without_hit_sets",
        ["DAEMON_OLD_VERSION"] = "mon_warn_on_older_version",
        ["OLD_CRUSH_STRAW_CALC_VERSION"] = "mon_warn_on_crush_straw_calc_version_zero",
        ["OLD_CRUSH_TUNABLES"] = "mon_warn_on_legacy_crush_tunables",
        ["OSD_NO_DOWN_OUT_INTERVAL"] = "mon_warn_on_osd_down_out_interval_zero",
        ["POOL_NO_REDUNDANCY"] = "mon_warn_on_pool_no_redundancy",
        ["POOL_PG_NUM_NOT_POWER_OF_TWO"] = "mon_warn_on_pool_pg_num_not_power_of_two",
    };

    public static void Apply(IDictionary<string, HealthCheck> checks, ConfigSnapshot config)
    {
        foreach (var (code, _) in Options.Where(pair => checks.ContainsKey(pair.Key) && config.Find(pair.Value) == "false"))
        {
            checks.Remove(code);
        }
    }
}
