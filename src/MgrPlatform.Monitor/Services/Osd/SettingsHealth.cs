using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Services.Osd.Tiers;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Health checks for OSD map settings that are easily forgotten: legacy tunables, missing hit sets and disabled scrubbing.
/// </summary>
internal static class SettingsHealth
{
    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(OsdMap map, ConfigSnapshot config)
    {
        var crush = map.Client.Crush!;
        var (needed, min) = (crush.MinimumClient(), config.Get(MonitorKeys.CrushMinVersion));
        if (needed < OsdReleases.Find(min))
        {
            yield return OsdHealth.Warning(
                "OLD_CRUSH_TUNABLES", $"crush map has legacy tunables (require {needed.ToName()}, min is {min})",
                ["to fix this, run 'ceph osd crush tunables optimal'; it moves a lot of data"], 0);
        }

        if (crush.Tunables.StrawCalcVersion == 0)
        {
            yield return OsdHealth.Warning(
                "OLD_CRUSH_STRAW_CALC_VERSION", "crush map has straw_calc_version=0",
                ["to fix this, run 'ceph osd crush set-tunable straw_calc_version 1'"], 0);
        }

        var pools = map.Client.Pools.Select(pair => (Name: map.Client.PoolNames[pair.Key], Pool: pair.Value)).ToList();
        string[] withoutHitSet =
        [
            .. from named in pools
               let mode = (CacheMode)named.Pool.CacheMode
               where mode is CacheMode.WriteBack or CacheMode.ReadProxy && named.Pool.HitSet.Kind == HitSetKind.None
               let word = mode.ToString().ToLowerInvariant()
               select $"pool '{named.Name}' with cache_mode {word} needs hit_set_type to be set but it is not",
        ];
        if (withoutHitSet.Length > 0)
        {
            yield return OsdHealth.Warning(
                "CACHE_POOL_NO_HIT_SET", $"{withoutHitSet.Length} cache pools are missing hit_sets", withoutHitSet, withoutHitSet.Length);
        }

        var unscrubbed = (
            from named in pools
            from flag in OsdFlagNames.ToPoolFlagNames(named.Pool.Flags)
            where flag is "noscrub" or "nodeep-scrub"
            select (named.Name, flag)).ToList();
        if (unscrubbed.Count > 0)
        {
            var flags = string.Join(", ", unscrubbed.Select(static one => one.flag).Distinct().OrderDescending(StringComparer.Ordinal));
            yield return new("POOL_SCRUB_FLAGS", new HealthCheck(
                HealthSeverity.Ok, $"Some pool(s) have the {flags} flag(s) set",
                [.. unscrubbed.Select(static one => $"Pool {one.Name} has {one.flag} flag")], 0));
        }
    }
}
