using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// Raises a health check for invalid erasure code profiles, and for the pools that use them. Such profiles were stored by a
/// release that did not validate them. OSDs either abort on the PGs of these pools, again after every restart, or cannot recover
/// them. Pure.
/// </summary>
internal static class ErasureCodeHealth
{
    private const string Code = "ERASURE_CODE_UNUSABLE";

    /// <summary>Whether an OSD may abort if it is asked to create a PG of this pool.</summary>
    public static bool CrashesOsds(OsdMap map, long pool) =>
        map.Client.Pools.TryGetValue(pool, out var known) && Fault(map, known) is not null;

    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(OsdMap map)
    {
        List<string> details = [];
        foreach (var (id, pool) in map.Client.Pools)
        {
            if (Fault(map, pool) is { } fault)
            {
                var name = map.Client.PoolNames.GetValueOrDefault(id, "");
                details.Add(
                    $"pool '{name}': {fault}. OSDs crash on its PGs or cannot recover them. Copy the readable data to another pool, "
                    + "allow removal with 'ceph config set mon mon_allow_pool_delete true', "
                    + $"and remove it with 'ceph osd pool rm {name} {name} --yes-i-really-really-mean-it'");
            }
        }

        var pools = details.Count;
        foreach (var (name, stored) in map.Client.ErasureCodeProfiles)
        {
            if (ErasureCodeProfile.WhyUnusable(stored) is { } why)
            {
                details.Add($"profile '{name}': {why}. When no pool uses it, remove it with 'ceph osd erasure-code-profile rm {name}'");
            }
        }

        if (details.Count > 0)
        {
            yield return new(Code, new HealthCheck(
                pools > 0 ? HealthSeverity.Error : HealthSeverity.Warning,
                $"{pools} pool(s) and {details.Count - pools} erasure code profile(s) cannot be used by OSDs",
                details,
                details.Count));
        }
    }

    private static string? Fault(OsdMap map, PgPool pool)
    {
        if (pool.Type != PoolType.Erasure)
        {
            return null;
        }

        if (!map.Client.ErasureCodeProfiles.TryGetValue(pool.ErasureCodeProfile, out var stored))
        {
            return $"its profile '{pool.ErasureCodeProfile}' does not exist";
        }

        if (ErasureCodeProfile.WhyUnusable(stored) is { } why)
        {
            return $"its profile '{pool.ErasureCodeProfile}' cannot be used: {why}";
        }

        var code = ErasureCodeProfile.Read(stored).Code;
        if (pool.Size != code.Chunks)
        {
            return $"its size is {pool.Size}, but its profile has {code.Chunks} chunks";
        }

        if (pool.StripeWidth == 0 || pool.StripeWidth % (code.DataChunks * code.Alignment) != 0)
        {
            return $"its stripe width of {pool.StripeWidth} bytes does not match its profile '{pool.ErasureCodeProfile}'";
        }

        return null;
    }
}
