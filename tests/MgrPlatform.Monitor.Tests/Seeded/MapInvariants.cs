using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Monitor.Tests.Seeded.ViolationException;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>The rules that hold between the maps before and after any commit.</summary>
internal static class MapInvariants
{
    public static void Check(OsdMap before, OsdMap map)
    {
        for (var osd = 0; osd < map.Client.MaxOsd; osd++)
        {
            CheckOsd(before, map, osd);
        }

        foreach (var (id, pool) in map.Client.Pools)
        {
            CheckPool(before, map, id, pool);
        }

        var client = map.Client;
        var remapped = client.PgUpmap.Keys.Concat(client.PgUpmapItems.Keys).Concat(client.PgTemp.Keys).Concat(client.PrimaryTemp.Keys);
        foreach (var pg in remapped)
        {
            Require(pg.Seed < client.Pools.GetValueOrDefault(pg.Pool)?.PgCount, $"PG {pg} is remapped but does not exist");
        }

        Require(client.PgUpmap.Values.All(osds => osds.All(map.Exists)), "a pg_upmap names an OSD that does not exist");
        Require(client.PrimaryTemp.Values.All(map.IsUp), "a primary_temp names an OSD that is down");
        Require(map.Daemons.CrushNodeFlags.Keys.All(client.Crush!.ItemNames.ContainsKey), "a removed bucket has flags");
    }

    public static void Check(FsMap before, FsMap map, OsdMap osds)
    {
        foreach (var fs in map.Filesystems.Select(static fs => fs.MdsMap))
        {
            Require(fs.DataPools.Append(fs.MetadataPool).All(osds.Client.Pools.ContainsKey), $"a pool of {fs.FsName} does not exist");
            Require(fs.LastFailureOsdEpoch <= osds.Epoch, $"{fs.FsName} refers to an OSD map that is not committed");
            Require(
                fs.Up.All(rank => fs.Daemons.GetValueOrDefault(rank.Value)?.Rank == rank.Key),
                $"a rank of {fs.FsName} has the wrong MDS");
            Require(!fs.Failed.Any(fs.Up.ContainsKey), $"a rank of {fs.FsName} is both up and failed");
            Require(!fs.Stopped.Any(fs.Up.ContainsKey), $"a rank of {fs.FsName} is both up and stopped");
            Require(
                fs.In.All(rank => fs.Up.ContainsKey(rank) || fs.Failed.Contains(rank) || fs.Damaged.Contains(rank)),
                $"a rank of {fs.FsName} is in, but neither up, failed nor damaged");
            Require(fs.In.SequenceEqual(Enumerable.Range(0, fs.In.Count)), $"the ranks of {fs.FsName} have a gap");
        }

        var daemons = DaemonsOf(map).ToList();
        Require(daemons.DistinctBy(static mds => mds.Name).Count() == daemons.Count, "an MDS is in the map twice");
        foreach (var mds in DaemonsOf(before).Where(static mds => mds.State == MdsState.Active))
        {
            Require(
                daemons.Exists(other => other.Gid == mds.Gid) || IsBlocklisted(osds, mds.Addresses),
                $"mds.{mds.Name} lost its rank but is not blocklisted");
        }
    }

    public static void Check(MgrMap before, MgrMap map, OsdMap osds)
    {
        Require(!map.Standbys.ContainsKey(map.ActiveGid), "the active manager is also a standby");
        Require(map.LastFailureOsdEpoch <= osds.Epoch, "the manager map refers to an OSD map that is not committed");
        Require(
            map.ActiveGid == before.ActiveGid || before.ClientAddresses.All(client => IsBlocklisted(osds, client)),
            $"mgr.{before.ActiveName} was replaced but its clients are not blocklisted");
    }

    public static IEnumerable<MdsInfo> DaemonsOf(FsMap map) =>
        map.Filesystems.SelectMany(static fs => fs.MdsMap.Daemons.Values).Concat(map.Standbys.Values);

    public static bool IsBlocklisted(OsdMap map, EntityAddressVector addresses) =>
        addresses.Addresses.All(address => map.Daemons.Blocklist.ContainsKey(address with { Type = EntityAddressType.Any }));

    private static void CheckOsd(OsdMap before, OsdMap map, int osd)
    {
        var state = map.StateOf(osd);
        var info = map.Daemons.Infos[osd];
        if (!map.Exists(osd))
        {
            Require(state == OsdState.None && info == default && map.Daemons.Uuids[osd] == Guid.Empty, $"the removed osd.{osd} has state");
            return;
        }

        // Only noin could cause this, and no history has both that flag and a short mon_osd_down_out_interval.
        Require(!state.HasFlag(OsdState.Up | OsdState.AutoOut), $"osd.{osd} is up but was marked out for being down");
        Require(info.UpThru < map.Epoch, $"the up_thru of osd.{osd} is in the future");
        if (before.IsUp(osd) && map.IsUp(osd))
        {
            Require(info.UpFrom == before.Daemons.Infos[osd].UpFrom, $"osd.{osd} booted without being down for an epoch");
            Require(info.UpThru >= before.Daemons.Infos[osd].UpThru, $"the up_thru of osd.{osd} decreased");
        }
    }

    private static void CheckPool(OsdMap before, OsdMap map, long id, PgPool pool)
    {
        var pools = map.Client.Pools;
        Require(pool.MinSize <= pool.Size, $"the min_size of pool {id} exceeds its size");
        Require(pool.PgpCount <= pool.PgCount, $"the pgp_num of pool {id} exceeds its pg_num");
        Require(map.Client.Crush!.RuleNames.ContainsKey(pool.CrushRule), $"the CRUSH rule of pool {id} does not exist");
        Require(
            pool.Type != PoolType.Erasure || map.Client.ErasureCodeProfiles.ContainsKey(pool.ErasureCodeProfile),
            $"the erasure code profile of pool {id} does not exist");
        Require(pool.Tiers.All(tier => pools.GetValueOrDefault((long)tier)?.TierOf == id), $"pool {id} lists a wrong tier");
        Require(pool.TierOf < 0 || pools.ContainsKey(pool.TierOf), $"the base pool of pool {id} does not exist");
        if (before.Client.Pools.TryGetValue(id, out var old))
        {
            Require(pool.TierOf >= 0 || pool.SnapSequence >= old.SnapSequence, $"the snap_seq of pool {id} decreased");
        }
        else
        {
            Require(id > before.Client.PoolMax, $"the pool ID {id} was reused");
        }
    }
}
