using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.Monitor.Tests.Seeded.ViolationException;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// Checks that an incremental yields the monitors' full map when its fields are applied in the order of Ceph's
/// <c>OSDMap::apply_incremental</c>. It covers the fields where the order matters, and deliberately does not use <c>OsdMapUpdate</c>.
/// </summary>
internal static class CephOrder
{
    public static void Check(OsdMap before, OsdMapIncremental incremental, OsdMap after)
    {
        var (client, daemons, _, fullCrc) = incremental;
        Require(fullCrc == after.Crc, "an incremental has the checksum of another map");
        CheckPoolNames(before, client, after);
        CheckRemovedSnaps(before, client, after);

        // Ceph resizes its arrays first, and then indexes them without a bounds check.
        int[] changed =
        [
            .. client.NewState.Keys, .. client.NewWeight.Keys, .. client.NewPrimaryAffinity.Keys, .. client.NewUpClient.Keys,
            .. daemons.NewUpThru.Keys, .. daemons.NewLost.Keys, .. daemons.NewExtraInfo.Keys, .. daemons.NewUuid.Keys,
        ];
        Require(changed.All(osd => osd < after.Client.MaxOsd), "an incremental changes an OSD beyond max_osd");
        for (var osd = 0; osd < after.Client.MaxOsd; osd++)
        {
            var expected = Apply(OsdFields.Of(before, osd), osd, client, daemons);
            if (expected != OsdFields.Of(after, osd))
            {
                throw new ViolationException($"Ceph computes {expected} for osd.{osd}, the monitors {OsdFields.Of(after, osd)}");
            }
        }

        // A removal wins over an addition, except for profiles.
        Same("pools", before.Client.Pools.Keys.Union(client.NewPools.Keys).Except(client.OldPools), after.Client.Pools.Keys);
        Same("pg_upmap", before.Client.PgUpmap.Keys.Union(client.NewPgUpmap.Keys).Except(client.OldPgUpmap), after.Client.PgUpmap.Keys);
        Same(
            "pg_upmap_items",
            before.Client.PgUpmapItems.Keys.Union(client.NewPgUpmapItems.Keys).Except(client.OldPgUpmapItems),
            after.Client.PgUpmapItems.Keys);
        Same(
            "erasure_code_profiles",
            before.Client.ErasureCodeProfiles.Keys.Except(client.OldErasureCodeProfiles).Union(client.NewErasureCodeProfiles.Keys),
            after.Client.ErasureCodeProfiles.Keys);

        // An address that is already blocklisted keeps its old expiry.
        var blocklist = before.Daemons.Blocklist.UnionBy(daemons.NewBlocklist, static entry => entry.Key);
        Same("blocklist", blocklist.ExceptBy(daemons.OldBlocklist, static entry => entry.Key), after.Daemons.Blocklist);
    }

    // librados opens pools through this index. It is not encoded, so the checksum does not protect it.
    private static void CheckPoolNames(OsdMap before, OsdIncrementalClientPart change, OsdMap after)
    {
        var names = before.Client.PoolNames.ToDictionary();
        var index = names.ToDictionary(static pool => pool.Value, static pool => pool.Key);
        foreach (var (id, name) in change.NewPoolNames.OrderBy(static pool => pool.Key))
        {
            index.Remove(names.GetValueOrDefault(id, ""));
            names[id] = name;
            index[name] = id;
        }

        foreach (var id in change.OldPools)
        {
            index.Remove(names.GetValueOrDefault(id, ""));
        }

        Same("the pool name index", index.Select(static pool => KeyValuePair.Create(pool.Value, pool.Key)), after.Client.PoolNames);
    }

    private static void CheckRemovedSnaps(OsdMap before, OsdIncrementalClientPart change, OsdMap after)
    {
        var queue = Snaps(before.Daemons.RemovedSnapsQueue).ToHashSet();
        Require(Snaps(change.NewRemovedSnaps).All(queue.Add), "a snapshot is removed twice");
        Require(Snaps(change.NewPurgedSnaps).All(queue.Remove), "a snapshot is purged before it is removed");
        Same("removed_snaps_queue", queue, Snaps(after.Daemons.RemovedSnapsQueue));
    }

    private static IEnumerable<(long Pool, int Snap)> Snaps(IReadOnlyDictionary<long, SnapInterval[]> pools) =>
        from pool in pools
        from interval in pool.Value
        from snap in Enumerable.Range((int)interval.Start, (int)interval.Length)
        select (pool.Key, snap);

    private static OsdFields Apply(OsdFields osd, int id, OsdIncrementalClientPart client, OsdIncrementalDaemonPart daemons)
    {
        if (client.NewWeight.GetValueOrDefault(id) > 0)
        {
            osd = osd with { State = (osd.State | OsdState.Exists) & ~(OsdState.AutoOut | OsdState.New), OldWeight = 0 };
        }

        osd = osd with
        {
            Weight = client.NewWeight.GetValueOrDefault(id, osd.Weight),
            Affinity = client.NewPrimaryAffinity.GetValueOrDefault(id, osd.Affinity),
        };
        if (client.NewState.TryGetValue(id, out var bits))
        {
            var flipped = bits == 0 ? OsdState.Up : (OsdState)bits;
            var isRemoved = (osd.State & flipped).HasFlag(OsdState.Exists);
            osd = isRemoved ? OsdFields.Absent with { Weight = osd.Weight } : osd with { State = osd.State ^ flipped };
        }

        return osd with
        {
            State = client.NewUpClient.ContainsKey(id) ? (osd.State | OsdState.Exists | OsdState.Up) & ~OsdState.Stop : osd.State,
            OldWeight = daemons.NewExtraInfo.TryGetValue(id, out var info) ? info.OldWeight : osd.OldWeight,
            Uuid = daemons.NewUuid.GetValueOrDefault(id, osd.Uuid),
        };
    }

    private static void Same<T>(string field, IEnumerable<T> ceph, IEnumerable<T> monitors)
    {
        var difference = ceph.ToHashSet();
        difference.SymmetricExceptWith(monitors);
        Require(difference.Count == 0, $"Ceph computes another result for {field}: {string.Join(", ", difference)}");
    }

    private sealed record OsdFields(OsdState State, uint Weight, uint Affinity, uint OldWeight, Guid Uuid)
    {
        public static OsdFields Absent { get; } = new(OsdState.None, 0, 0x10000, 0, Guid.Empty);

        public static OsdFields Of(OsdMap map, int osd) => osd >= map.Client.MaxOsd ? Absent : new(
            map.StateOf(osd), map.WeightOf(osd), map.PrimaryAffinityOf(osd), map.Daemons.ExtraInfos[osd].OldWeight, map.Daemons.Uuids[osd]);
    }
}
