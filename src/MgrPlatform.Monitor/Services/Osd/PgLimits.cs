using System.Globalization;
using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Enforces <c>mon_max_pg_per_osd</c>. An OSD refuses to create PGs beyond three times that number, which would leave a pool
/// inactive indefinitely. Call <see cref="Check"/> with <see cref="OsdMapService.PendingCreations"/> before creating a pool or
/// adding PGs or replicas.
/// </summary>
internal static class PgLimits
{
    public const string OptionName = "mon_max_pg_per_osd";

    // A smaller cluster is assumed to grow to this many OSDs.
    private const int MinOsds = 3;
    private const int OutOfRange = 34;

    /// <param name="count">The pool's intended <c>pg_num</c>.</param>
    /// <param name="size">The number of replicas or shards of each PG.</param>
    /// <param name="pool">The pool's ID; null for a new pool that is not in the map yet.</param>
    /// <exception cref="CommandException">ERANGE if the limit would be exceeded. The message includes the limit.</exception>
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
