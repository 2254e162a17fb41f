using System.Numerics;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The health checks that the monitors derive from an OSD map, with Ceph's codes and messages. Pure.</summary>
internal static class OsdHealth
{
    private const OsdMapFlags WarnedFlags =
        OsdMapFlags.Full | OsdMapFlags.PauseReads | OsdMapFlags.PauseWrites | OsdMapFlags.PauseRecovery | OsdMapFlags.NoUp
        | OsdMapFlags.NoDown | OsdMapFlags.NoIn | OsdMapFlags.NoOut | OsdMapFlags.NoBackfill | OsdMapFlags.NoRecover | OsdMapFlags.NoScrub
        | OsdMapFlags.NoDeepScrub | OsdMapFlags.NoTierAgent | OsdMapFlags.NoRebalance | OsdMapFlags.NoSnapTrim;

    private const OsdState Restrictions = OsdState.NoUp | OsdState.NoDown | OsdState.NoIn | OsdState.NoOut;

    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(OsdMap map, ConfigSnapshot config) =>
    [
        .. CheckDown(map), .. CheckOrphans(map), .. CheckFull(map), .. CheckRatios(map, config), .. CheckFlags(map),
        .. CheckRestrictions(map), .. CheckPools(map), .. CheckNetwork(map, config),
    ];

    /// <summary>The flags that <c>status</c> shows; null when none is set.</summary>
    public static string? ShownFlags(OsdMap map) =>
        (map.Client.Flags & WarnedFlags) is var flags and not OsdMapFlags.None ? string.Join(',', flags.ToNames()) : null;

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckDown(OsdMap map)
    {
        var crush = map.Client.Crush ?? new CrushMap();
        var inside = Enumerable.Range(0, map.Client.MaxOsd).Where(map.IsIn).ToList();
        // An OSD that has never been up does not count as down.
        var down = inside.Where(osd => !map.IsUp(osd) && !map.StateOf(osd).HasFlag(OsdState.New)).ToList();
        if (down.Count == 0)
        {
            yield break;
        }

        yield return Warning(
            "OSD_DOWN", $"{down.Count} osds down", [.. down.Select(osd => $"osd.{osd} ({LocationText(crush, osd)}) is down")], down.Count);

        var buckets = down.SelectMany(crush.AncestorsOf).DistinctBy(static bucket => bucket.Id)
            .Where(bucket => crush.DevicesBelow(bucket.Id).All(osd => !map.IsUp(osd)))
            .GroupBy(static bucket => bucket.Type)
            .OrderBy(static group => group.Key);
        foreach (var group in buckets)
        {
            var type = crush.TypeNames.GetValueOrDefault(group.Key, "");
            var osds = group.Sum(bucket => crush.DevicesBelow(bucket.Id).Count);
            var count = group.Count();
            yield return Warning(
                $"OSD_{type.ToUpperInvariant()}_DOWN",
                $"{count} {type}{(count > 1 ? "s" : "")} ({osds} osds) down",
                [.. group.Select(bucket => $"{type} {crush.ItemNames.GetValueOrDefault(bucket.Id)} ({LocationText(crush, bucket.Id)}) "
                    + $"({crush.DevicesBelow(bucket.Id).Count} osds) is down")],
                count);
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckOrphans(OsdMap map)
    {
        var items = map.Client.Crush?.Buckets.SelectMany(static bucket => bucket?.Items ?? []) ?? [];
        var orphans = items.Where(item => item >= 0 && !map.Exists(item)).Distinct().Order().ToList();
        if (orphans.Count > 0)
        {
            yield return Warning(
                "OSD_ORPHAN",
                $"{orphans.Count} osds exist in the crush map but not in the osdmap",
                [.. orphans.Select(static osd => $"osd.{osd} exists in crush map but not in osdmap")],
                orphans.Count);
        }
    }

    // Ceph 16.2 lacks this check. Like 20.2, it skips OSDs that have only one address.
    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckNetwork(OsdMap map, ConfigSnapshot config)
    {
        var text = config.FindSet("public_network") ?? "";
        CapNetwork[] networks =
            [.. text.Split([',', ';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Select(static word => new CapNetwork(word))];
        if (networks.Length == 0 || map.Daemons.RequireOsdRelease < Release.Tentacle)
        {
            yield break;
        }

        bool IsInside(EntityAddress address) => networks.Any(network => network.Contains(address.EndPoint?.Address));
        var detail = Enumerable.Range(0, map.Client.MaxOsd)
            .Where(map.IsUp)
            .Where(osd => map.Client.ClientAddresses[osd].Addresses is [var first, var second, ..]
                && !(IsInside(first) && IsInside(second)))
            .Select(osd => $"osd.{osd}'s public address is not in '{text}' subnet")
            .ToList();
        if (detail.Count > 0)
        {
            var summary = $"{detail.Count} osds(s) {(detail.Count == 1 ? "is" : "are")} not reachable";
            yield return new("OSD_UNREACHABLE", new HealthCheck(HealthSeverity.Error, summary, detail, detail.Count));
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckFull(OsdMap map)
    {
        foreach (var (bit, code, inSummary, inDetail, severity) in ((OsdState, string, string, string, HealthSeverity)[])
        [
            (OsdState.Full, "OSD_FULL", "full", "full", HealthSeverity.Error),
            (OsdState.BackfillFull, "OSD_BACKFILLFULL", "backfillfull", "backfill full", HealthSeverity.Warning),
            (OsdState.NearFull, "OSD_NEARFULL", "nearfull", "near full", HealthSeverity.Warning),
        ])
        {
            var osds = Enumerable.Range(0, map.Client.MaxOsd)
                .Where(osd => map.StateOf(osd).HasFlag(bit) && map.IsUp(osd) && map.IsIn(osd))
                .ToList();
            if (osds.Count > 0)
            {
                string[] details = [.. osds.Select(osd => $"osd.{osd} is {inDetail}")];
                yield return new(code, new HealthCheck(severity, $"{osds.Count} {inSummary} osd(s)", details, osds.Count));
            }
        }
    }

    // OSDs raise each ratio to at least the one before it. Doing the same here makes the details show the effective values.
    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckRatios(OsdMap map, ConfigSnapshot config)
    {
        var failsafe = (float)config.Get(MonitorKeys.FailsafeFullRatio);
        (string Name, float Ratio)[] ratios =
        [
            ("nearfull_ratio", map.Daemons.NearFullRatio), ("backfillfull_ratio", map.Daemons.BackfillFullRatio),
            ("full_ratio", map.Daemons.FullRatio), ("osd_failsafe_full_ratio", failsafe > 1 ? failsafe / 100 : failsafe),
        ];
        List<string> detail = [];
        for (var i = 1; i < ratios.Length; i++)
        {
            var (lower, upper) = (ratios[i - 1], ratios[i]);
            if (upper.Ratio < lower.Ratio)
            {
                detail.Add(
                    $"{upper.Name} ({NumberFormat.Number(upper.Ratio)}) < {lower.Name} ({NumberFormat.Number(lower.Ratio)}), increased");
                ratios[i].Ratio = lower.Ratio;
            }
        }

        if (detail.Count > 0)
        {
            yield return new("OSD_OUT_OF_ORDER_FULL", new HealthCheck(HealthSeverity.Error, "full ratio(s) out of order", detail, 0));
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckFlags(OsdMap map)
    {
        if (ShownFlags(map) is { } flags)
        {
            var severity = map.Client.Flags.HasFlag(OsdMapFlags.Full) ? HealthSeverity.Error : HealthSeverity.Warning;

            // With Ceph's count, a mute stays when a flag is unset, and is cleared when one is added.
            yield return new("OSDMAP_FLAGS", new HealthCheck(severity, $"{flags} flag(s) set", [], flags.Length));
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckRestrictions(OsdMap map)
    {
        List<string> detail = [];
        for (var osd = 0; osd < map.Client.MaxOsd; osd++)
        {
            if (map.Exists(osd) && (map.StateOf(osd) & Restrictions) is var bits and not OsdState.None)
            {
                detail.Add($"osd.{osd} has flags {Names(bits)}");
            }
        }

        foreach (var (id, bits) in map.Daemons.CrushNodeFlags)
        {
            if (map.Client.Crush is { } crush && crush.ItemNames.TryGetValue(id, out var name))
            {
                var type = crush.TypeNames.GetValueOrDefault(crush.BucketOf(id)?.Type ?? 0, "");
                detail.Add($"{type} {name} has flags {Names((OsdState)bits)}");
            }
        }

        foreach (var (id, bits) in map.Daemons.DeviceClassFlags)
        {
            detail.Add($"device class '{map.Client.Crush?.ClassNames.GetValueOrDefault(id)}' has flags {Names((OsdState)bits)}");
        }

        if (detail.Count > 0)
        {
            yield return Warning(
                "OSD_FLAGS",
                $"{detail.Count} OSDs or CRUSH {{nodes, device-classes}} have {{NOUP,NODOWN,NOIN,NOOUT}} flags set",
                detail,
                detail.Count);
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckPools(OsdMap map)
    {
        foreach (var (bit, code, state) in ((PoolFlags, string, string)[])
        [
            (PoolFlags.Full, "POOL_FULL", "full"),
            (PoolFlags.BackfillFull, "POOL_BACKFILLFULL", "backfillfull"),
            (PoolFlags.NearFull, "POOL_NEARFULL", "nearfull"),
        ])
        {
            var pools = map.Client.Pools.Where(pair => (pair.Value.Flags & bit) != 0).ToList();
            if (pools.Count > 0)
            {
                yield return Warning(
                    code,
                    $"{pools.Count} pool(s) {state}",
                    [.. pools.Select(pair => $"pool '{NameOf(map, pair.Key)}' is {state}{WhyFull(bit, pair.Value)}")],
                    pools.Count);
            }
        }

        var single = map.Client.Pools.Where(static pair => pair.Value.Size == 1).Select(pair => NameOf(map, pair.Key)).ToList();
        if (single.Count > 0)
        {
            yield return Warning(
                "POOL_NO_REDUNDANCY",
                $"{single.Count} pool(s) have no replicas configured",
                [.. single.Select(static name => $"pool '{name}' has no replicas configured")],
                single.Count);
        }

        // If pg_num is not a power of two, the pool's PGs differ in size.
        var uneven = map.Client.Pools.Where(static pair => !BitOperations.IsPow2(pair.Value.PgCountTarget)).ToList();
        if (uneven.Count > 0)
        {
            yield return Warning(
                "POOL_PG_NUM_NOT_POWER_OF_TWO",
                $"{uneven.Count} pool(s) have non-power-of-two pg_num",
                [.. uneven.Select(pair => $"pool '{NameOf(map, pair.Key)}' pg_num {pair.Value.PgCountTarget} is not a power of two")],
                uneven.Count);
        }
    }

    private static string WhyFull(PoolFlags bit, PgPool pool)
    {
        if (bit != PoolFlags.Full)
        {
            return "";
        }

        return PoolFullness.IsFullByQuota(pool) ? " (running out of quota)" : " (no space)";
    }

    private static string NameOf(OsdMap map, long pool) => map.Client.PoolNames.TryGetValue(pool, out var name) ? name : "";

    private static string Names(OsdState bits) => string.Join(',', OsdFlagNames.ToStateNames((uint)bits));

    // Formats an item's CRUSH location, starting at the root.
    private static string LocationText(CrushMap crush, int item) => string.Join(',', crush.AncestorsOf(item).Reverse()
        .Select(bucket => $"{crush.TypeNames.GetValueOrDefault(bucket.Type)}={crush.ItemNames.GetValueOrDefault(bucket.Id)}"));

    public static KeyValuePair<string, HealthCheck> Warning(string code, string summary, IReadOnlyList<string> detail, long count) =>
        new(code, new HealthCheck(HealthSeverity.Warning, summary, detail, count));
}
