using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots;

/// <summary>Checks that the parts of a snapshot fit together, so that its users can index one by the other.</summary>
public static class SnapshotCheck
{
    /// <summary>Returns the first problem, or null.</summary>
    public static string? FindProblem(ClusterSnapshot snapshot) =>
        FindProblem(snapshot.OsdMap) ?? FindProblem(snapshot.PgMap, snapshot.OsdMap) ?? FindNull(snapshot);

    private static string? FindProblem(OsdMap map)
    {
        var (client, daemons) = (map.Client, map.Daemons);
        if (client.Crush is null)
        {
            return "the OSD map has no CRUSH map";
        }

        int[] lengths =
        [
            client.OsdStates.Count, client.OsdWeights.Count, client.ClientAddresses.Count, daemons.Infos.Count, daemons.Uuids.Count,
            daemons.ExtraInfos.Count, daemons.ClusterAddresses.Count, daemons.HeartbeatBackAddresses.Count,
            daemons.HeartbeatFrontAddresses.Count,
        ];
        if (lengths.Any(length => length != client.MaxOsd))
        {
            return $"the OSD map declares {client.MaxOsd} OSDs, but lists another number";
        }

        foreach (var id in client.Pools.Keys)
        {
            if (!client.PoolNames.ContainsKey(id))
            {
                return $"pool {id} has no name";
            }
        }

        var pgs = client.Pools.Values.Sum(static pool => (long)pool.PgCount);
        return pgs > SnapshotFormat.MaxPgs ? $"the OSD map has {pgs} PGs, and the limit is {SnapshotFormat.MaxPgs}" : null;
    }

    private static string? FindProblem(PgMapImage statistics, OsdMap map)
    {
        foreach (var id in statistics.Pgs.Keys)
        {
            if (!map.Client.Pools.TryGetValue(id.Pool, out var pool) || id.Seed >= pool.PgCount)
            {
                return $"PG {id} has statistics, but is not in the OSD map";
            }
        }

        foreach (var osd in statistics.Osds.Keys.Concat(statistics.PoolStatfs.Keys.Select(static key => key.Osd)))
        {
            if (!map.Exists(osd))
            {
                return $"osd.{osd} has statistics, but is not in the OSD map";
            }
        }

        return statistics.PoolStatfs.Keys.Where(key => !map.Client.Pools.ContainsKey(key.Pool))
            .Select(static key => $"pool {key.Pool} has statistics, but is not in the OSD map").FirstOrDefault();
    }

    /// <summary>The JSON serializer does not enforce nullability inside collections.</summary>
    private static string? FindNull(ClusterSnapshot snapshot) =>
        snapshot.Options.Any(static option => option is null)
        || snapshot.Metadata.Values.Any(static daemon => daemon is null || daemon.Values.Any(static value => value is null))
            ? "an option or a metadata value is null"
            : null;
}
