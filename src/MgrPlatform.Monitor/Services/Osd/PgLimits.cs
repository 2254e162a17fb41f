using System.Globalization;
using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// How many PG replicas the OSDs can hold: Ceph's <c>mon_max_pg_per_osd</c>. OSDs hold back PGs beyond three times that number, and the
/// pool would wait for them for ever. Before creating a pool or adding PGs or replicas, call:
/// <code>PgLimits.Check(map, creations, pgCount, size);</code> where <c>creations</c> are the service's
/// <see cref="OsdMapService.PendingCreations"/>, which know what the operator has configured.
/// </summary>
internal static class PgLimits
{
    public const string OptionName = "mon_max_pg_per_osd";

    // A smaller cluster is thought to grow to this.
    private const int MinOsds = 3;
    private const int OutOfRange = 34;

    /// <param name="count">The groups that the pool is to have.</param>
    /// <param name="size">The copies, or shards, of each.</param>
    /// <param name="pool">The pool that is to have them; null for a new one, which is not in the map yet.</param>
    /// <exception cref="CommandException">ERANGE: there would be too many. It says how many there may be.</exception>
    public static void Check(PendingOsdMap map, PgCreations creations, uint count, int size, long? pool = null)
    {
        var perOsd = creations.MaxPerOsd();
        var osds = Math.Max(map.CountOsds().In, MinOsds);
        var copies = (long)count * size;
        foreach (var id in map.PoolNames().Keys)
        {
            if (id != pool && map.FindPool(id) is { } other)
            {
                copies += (long)other.PgCountTarget * other.Size;
            }
        }

        var max = (long)perOsd * osds;
        if (copies > max)
        {
            throw new CommandException(OutOfRange, string.Create(
                CultureInfo.InvariantCulture,
                $"{(pool is null ? "" : $"pool id {pool}")} pg_num {count} size {size} would mean {copies} total pgs, "
                + $"which exceeds max {max} ({OptionName} {perOsd} * num_in_osds {osds})"));
        }
    }
}
