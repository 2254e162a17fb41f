using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Checks whether a CRUSH map can safely replace the current one. OSDs and clients use a new map immediately: if a pool's rule is
/// missing, for example, its PGs map to no OSD and its clients hang. Pure.
/// </summary>
internal static class CrushMapCheck
{
    // The number of PGs per pool that the smoke test maps. A sample is enough, because a broken rule fails for all PGs.
    private const uint SampledPgs = 64;

    /// <summary>Returns the error message, or null if the map is acceptable.</summary>
    public static string? FindFault(PendingOsdMap pending, CrushMap map)
    {
        try
        {
            _ = new CrushMapper(map); // Rejects a cycle of buckets, which would hang every daemon.
        }
        catch (WireFormatException error)
        {
            return $"Failed to parse crushmap: {error.Message}";
        }

        if (map.HasMsrRules)
        {
            return "mgrp monitors do not support MSR rules: use 'choose indep' and 'chooseleaf indep'";
        }

        var next = pending.Preview();
        return FindUnknownDevice(next, map) ?? FindRuleFault(next, map) ?? FindClientFault(next, map) ?? SmokeTest(next, map);
    }

    public static string? FindClientFault(OsdMap next, CrushMap map)
    {
        var allowed = next.Daemons.RequireMinCompatClient;
        var needed = (next with { Client = next.Client with { Crush = map } }).MinimumClient();
        return allowed == Release.Unknown || needed <= allowed || needed <= next.MinimumClient()
            ? null
            : $"new crush map requires client version {ReleaseNames.ToName(needed)} but require_min_compat_client is "
                + $"{ReleaseNames.ToName(allowed)}: older clients would not find their data. "
                + "'ceph features' lists the connected clients";
    }

    // Rejects devices that are not in the OSD map, except those that the current CRUSH map has too: their removal may be in
    // progress.
    private static string? FindUnknownDevice(OsdMap next, CrushMap map)
    {
        var known = Devices(next.Client.Crush ?? new CrushMap()).ToHashSet();
        foreach (var device in Devices(map).Where(device => !next.Exists(device) && !known.Contains(device)))
        {
            return $"osd.{device} is in the new CRUSH map but does not exist: create it with 'ceph osd new', or remove it from the map";
        }

        return null;
    }

    private static IEnumerable<int> Devices(CrushMap map) =>
        map.Buckets.OfType<CrushBucket>().SelectMany(static bucket => bucket.Items).Where(static item => item >= 0).Distinct().Order();

    private static string? FindRuleFault(OsdMap next, CrushMap map)
    {
        foreach (var (id, pool) in next.Client.Pools)
        {
            var rule = pool.CrushRule < map.Rules.Count ? map.Rules[pool.CrushRule] : null;
            if (rule is null)
            {
                return $"pool {id} references crush_rule {pool.CrushRule} but it is not present";
            }

            if (rule.Ruleset != pool.CrushRule)
            {
                return $"rule {pool.CrushRule} has the ruleset {rule.Ruleset}; both must be the same";
            }

            if (rule.PoolType != pool.Type)
            {
                return $"pool {id} type does not match rule {pool.CrushRule}";
            }

            if (pool.Size < rule.MinSize || pool.Size > rule.MaxSize)
            {
                return $"pool {id} size {pool.Size} does not fall within rule {pool.CrushRule} "
                    + $"min_size {rule.MinSize} and max_size {rule.MaxSize}";
            }
        }

        return null;
    }

    private static string? SmokeTest(OsdMap next, CrushMap map)
    {
        var before = new PgMapper(next);
        var after = new PgMapper(next with { Client = next.Client with { Crush = map } });
        var equalized = new PgMapper(next with { Client = next.Client with { Crush = WithEqualWeights(map) } });
        foreach (var (id, pool) in next.Client.Pools)
        {
            for (var seed = 0u; seed < Math.Min(pool.PgCount, SampledPgs); seed++)
            {
                var found = Count(after, id, seed);
                if (found < pool.MinSize && Count(before, id, seed) >= pool.MinSize && Count(equalized, id, seed) < pool.MinSize)
                {
                    return $"crush smoke test failed: rule {pool.CrushRule} finds {found} OSDs for PG {id}.{seed:x}, and pool "
                        + $"'{next.Client.PoolNames.GetValueOrDefault(id)}' needs {pool.MinSize} to serve its clients. "
                        + "'crushtool --test --show-bad-mappings' shows details";
                }
            }
        }

        return null;
    }

    // The smoke test ignores failures that equal weights would fix. Very uneven weights also make CRUSH give up, but they are the
    // operator's choice: Ceph and 'osd crush reweight' accept them.
    private static CrushMap WithEqualWeights(CrushMap map)
    {
        const uint UnitWeight = 0x10000;
        var buckets = map.Buckets.Select(static bucket => bucket is { Algorithm: CrushAlgorithm.Straw2 }
            ? bucket with { Weights = [.. bucket.Weights.Select(static weight => weight == 0 ? 0 : UnitWeight)] }
            : bucket);
        return map with { Buckets = [.. buckets] };
    }

    private static int Count(PgMapper mapper, long pool, uint seed) =>
        mapper.MapRaw(new PgId(pool, seed)).Crush.Count(static osd => osd != CrushMapper.NoDevice);
}
