using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Applies an incremental to an OSD map. The result encodes to the same bytes as the monitors' full map, which <see cref="Verify"/> checks
/// by its checksum.
/// </summary>
public static class OsdMapUpdate
{
    /// <exception cref="WireFormatException">The incremental is not for this cluster's next epoch, or has an invalid OSD ID.</exception>
    public static OsdMap Apply(OsdMap map, OsdMapIncremental incremental)
    {
        var changes = incremental.Client;
        if (changes.Epoch != map.Epoch + 1 || changes.Fsid != map.Client.Fsid)
        {
            throw new WireFormatException(
                $"the increment for epoch {changes.Epoch} of {changes.Fsid} does not follow epoch {map.Epoch} of {map.Client.Fsid}", 0);
        }

        if (changes.FullMap.Length > 0)
        {
            var reader = new WireReader(changes.FullMap);
            return reader.Read<OsdMap>();
        }

        var osds = new OsdLists(map, changes.NewMaxOsd);
        osds.Apply(incremental);
        return new OsdMap(
            ApplyClient(map.Client, incremental, osds),
            ApplyDaemons(map.Daemons, incremental, osds),
            incremental.FullCrc);
    }

    /// <summary>Whether the result of <see cref="Apply"/> has the full map checksum that is in the incremental.</summary>
    public static bool Verify(OsdMap map, OsdMapIncremental incremental) => new OsdMapEncoder().Verify(map, incremental);

    private static OsdMapClientPart ApplyClient(OsdMapClientPart map, OsdMapIncremental incremental, OsdLists osds)
    {
        var changes = incremental.Client;
        return map with
        {
            Epoch = changes.Epoch,
            Modified = changes.Modified,
            Pools = ApplyPools(map.Pools, incremental),
            PoolNames = Patch(map.PoolNames, changes.NewPoolNames, changes.OldPools),
            PoolMax = changes.NewPoolMax == OsdIncrementalClientPart.Unchanged ? map.PoolMax : (int)changes.NewPoolMax,
            Flags = ApplyFlags(map.Flags, incremental),
            StructVersion = changes.StructVersion >= OsdIncrementalClientPart.ReefVersion
                ? OsdMapClientPart.ReefVersion
                : map.StructVersion,
            MaxOsd = osds.Count,
            OsdStates = osds.States,
            OsdWeights = osds.Weights,
            ClientAddresses = osds.ClientAddresses,
            PgTemp = Patch(
                map.PgTemp,
                changes.NewPgTemp.Where(static pair => pair.Value.Length > 0),
                Keys(changes.NewPgTemp, static osds => osds.Length == 0)),
            PrimaryTemp = Patch(
                map.PrimaryTemp,
                changes.NewPrimaryTemp.Where(static pair => pair.Value != -1),
                Keys(changes.NewPrimaryTemp, static osd => osd == -1)),
            PrimaryAffinity = osds.PrimaryAffinity,
            Crush = changes.Crush?.CountDevices() ?? map.Crush,
            CrushVersion = changes.Crush is null ? map.CrushVersion : map.CrushVersion + 1,
            ErasureCodeProfiles = ApplyProfiles(map.ErasureCodeProfiles, changes),
            PgUpmap = Patch(map.PgUpmap, changes.NewPgUpmap, changes.OldPgUpmap),
            PgUpmapItems = Patch(map.PgUpmapItems, changes.NewPgUpmapItems, changes.OldPgUpmapItems),
            PgUpmapPrimaries = Patch(map.PgUpmapPrimaries, changes.NewPgUpmapPrimaries, changes.OldPgUpmapPrimaries),
            NewRemovedSnaps = changes.NewRemovedSnaps,
            NewPurgedSnaps = changes.NewPurgedSnaps,
            LastUpChange = changes.NewLastUpChange.IsZero ? map.LastUpChange : changes.NewLastUpChange,
            LastInChange = changes.NewLastInChange.IsZero ? map.LastInChange : changes.NewLastInChange,
        };
    }

    private static OsdMapDaemonPart ApplyDaemons(OsdMapDaemonPart map, OsdMapIncremental incremental, OsdLists osds)
    {
        var changes = incremental.Daemons;
        var next = map with
        {
            HeartbeatBackAddresses = osds.HeartbeatBackAddresses,
            Infos = osds.Infos,
            Blocklist = PatchBlocklist(map.Blocklist, changes.NewBlocklist, changes.OldBlocklist),
            ClusterAddresses = osds.ClusterAddresses,
            ClusterSnapshotEpoch = changes.ClusterSnapshot.Length > 0 ? incremental.Epoch : 0,
            ClusterSnapshot = changes.ClusterSnapshot,
            Uuids = osds.Uuids,
            ExtraInfos = osds.ExtraInfos,
            HeartbeatFrontAddresses = osds.HeartbeatFrontAddresses,
            NearFullRatio = changes.NewNearFullRatio >= 0 ? changes.NewNearFullRatio : map.NearFullRatio,
            FullRatio = changes.NewFullRatio >= 0 ? changes.NewFullRatio : map.FullRatio,
            BackfillFullRatio = changes.NewBackfillFullRatio >= 0 ? changes.NewBackfillFullRatio : map.BackfillFullRatio,
            RequireMinCompatClient = Changed(changes.NewRequireMinCompatClient, map.RequireMinCompatClient),
            RequireOsdRelease = Changed(changes.NewRequireOsdRelease, map.RequireOsdRelease),
            RemovedSnapsQueue = ApplySnaps(map.RemovedSnapsQueue, incremental.Client),
            CrushNodeFlags = PatchFlags(map.CrushNodeFlags, changes.NewCrushNodeFlags),
            DeviceClassFlags = ApplyClassFlags(map.DeviceClassFlags, incremental),
            Stretch = changes.Stretch.Changed ? ToStretchMode(changes.Stretch) : map.Stretch,
            RangeBlocklist = PatchBlocklist(map.RangeBlocklist, changes.NewRangeBlocklist, changes.OldRangeBlocklist),
            AllowCrimson = map.AllowCrimson || changes.MutateAllowCrimson != 0,
        };
        return next with { StructVersion = VersionOf(next) };
    }

    private static IReadOnlyDictionary<long, PgPool> ApplyPools(IReadOnlyDictionary<long, PgPool> pools, OsdMapIncremental incremental)
    {
        // The epoch that requires 20.2 changes the encoding of all pools, but ceph-mon does not list them in the increment.
        if (incremental.Daemons.EncodeFeatures.HasFlag(Features.ServerTentacle))
        {
            var upgraded = pools.Where(static pool => pool.Value.StructVersion < PgPool.TentacleVersion)
                .Select(static pool => KeyValuePair.Create(pool.Key, pool.Value with { StructVersion = PgPool.TentacleVersion }));
            pools = Patch(pools, upgraded, []);
        }

        var changes = incremental.Client;
        return Patch(pools, changes.NewPools.Select(pair => Touch(pair, changes.Epoch)), changes.OldPools);
    }

    private static OsdMapFlags ApplyFlags(OsdMapFlags old, OsdMapIncremental incremental)
    {
        var flags = incremental.Client.NewFlags == OsdIncrementalClientPart.Unchanged ? old : (OsdMapFlags)incremental.Client.NewFlags;
        var required = Changed(incremental.Daemons.NewRequireOsdRelease, Release.Unknown);
        if (required >= Release.Luminous)
        {
            flags &= ~(OsdMapFlags.RequireJewel | OsdMapFlags.RequireKraken | OsdMapFlags.RequireLuminous);
            flags |= OsdMapFlags.RecoveryDeletes;
        }

        return required >= Release.Nautilus ? flags | OsdMapFlags.PgLogHardLimit : flags;
    }

    // For profiles only, Ceph applies removals before additions.
    private static IReadOnlyDictionary<string, OrderedDictionary<string, string>> ApplyProfiles(
        IReadOnlyDictionary<string, OrderedDictionary<string, string>> profiles, OsdIncrementalClientPart changes)
    {
        var removed = changes.OldErasureCodeProfiles.Where(name => !changes.NewErasureCodeProfiles.ContainsKey(name)).ToList();
        return Patch(profiles, changes.NewErasureCodeProfiles, removed, Utf8Order.Instance);
    }

    // An entry that exists keeps its expiry time, whatever the increment says.
    private static IReadOnlyDictionary<EntityAddress, UTime> PatchBlocklist(
        IReadOnlyDictionary<EntityAddress, UTime> list,
        IReadOnlyDictionary<EntityAddress, UTime> added,
        IReadOnlyList<EntityAddress> removed) =>
        Patch(list, added.Where(entry => !list.ContainsKey(entry.Key)), removed, EntityAddressOrder.Instance);

    // A new CRUSH map drops the flags of the classes that it does not have.
    private static IReadOnlyDictionary<int, uint> ApplyClassFlags(IReadOnlyDictionary<int, uint> old, OsdMapIncremental incremental)
    {
        var flags = PatchFlags(old, incremental.Daemons.NewDeviceClassFlags);
        return incremental.Client.Crush is { } crush
            ? Patch(flags, [], [.. flags.Keys.Where(id => !crush.ClassNames.ContainsKey(id))])
            : flags;
    }

    // ceph-mon writes the lowest version that can hold the content.
    private static byte VersionOf(OsdMapDaemonPart map) =>
        map.AllowCrimson ? OsdMapDaemonPart.CrimsonVersion
        : map.RangeBlocklist.Count > 0 ? OsdMapDaemonPart.RangeBlocklistVersion
        : map.Stretch.Enabled ? OsdMapDaemonPart.StretchVersion
        : OsdMapDaemonPart.PacificVersion;

    private static Release Changed(Release change, Release old) =>
        change is OsdIncrementalDaemonPart.UnchangedRelease or Release.Unknown ? old : change;

    private static StretchMode ToStretchMode(StretchModeChange change) =>
        new(change.Enabled, change.BucketCount, change.Degraded, change.Recovering, change.Bucket);

    private static KeyValuePair<long, PgPool> Touch(KeyValuePair<long, PgPool> pool, uint epoch) =>
        new(pool.Key, pool.Value with { LastChange = epoch });

    private static IReadOnlyDictionary<int, uint> PatchFlags(
        IReadOnlyDictionary<int, uint> flags, IReadOnlyDictionary<int, uint> changes) =>
        Patch(flags, changes.Where(static pair => pair.Value != 0), Keys(changes, static bits => bits == 0));

    private static IReadOnlyDictionary<long, SnapInterval[]> ApplySnaps(
        IReadOnlyDictionary<long, SnapInterval[]> queue, OsdIncrementalClientPart changes)
    {
        if (changes.NewRemovedSnaps.Count == 0 && changes.NewPurgedSnaps.Count == 0)
        {
            return queue;
        }

        var next = new SortedDictionary<long, SnapInterval[]>(queue.ToDictionary());
        foreach (var (pool, removed) in changes.NewRemovedSnaps)
        {
            next[pool] = SnapIntervals.Union(next.GetValueOrDefault(pool, []), removed);
        }

        foreach (var (pool, purged) in changes.NewPurgedSnaps)
        {
            next[pool] = SnapIntervals.Subtract(next.GetValueOrDefault(pool, []), purged);
            if (next[pool].Length == 0)
            {
                next.Remove(pool);
            }
        }

        return next;
    }

    private static List<TKey> Keys<TKey, TValue>(IReadOnlyDictionary<TKey, TValue> map, Func<TValue, bool> wanted)
        where TKey : notnull =>
        [.. map.Where(pair => wanted(pair.Value)).Select(static pair => pair.Key)];

    private static IReadOnlyDictionary<TKey, TValue> Patch<TKey, TValue>(
        IReadOnlyDictionary<TKey, TValue> map,
        IEnumerable<KeyValuePair<TKey, TValue>> added,
        IReadOnlyCollection<TKey> removed,
        IComparer<TKey>? order = null)
        where TKey : notnull
    {
        SortedDictionary<TKey, TValue>? next = null; // Copied only if it changes, which is rare.
        foreach (var (key, value) in added)
        {
            next ??= Copy(map, order);
            next[key] = value;
        }

        foreach (var key in removed)
        {
            next ??= Copy(map, order);
            next.Remove(key);
        }

        return next is null ? map : next;
    }

    private static SortedDictionary<TKey, TValue> Copy<TKey, TValue>(IReadOnlyDictionary<TKey, TValue> map, IComparer<TKey>? order)
        where TKey : notnull
    {
        var copy = new SortedDictionary<TKey, TValue>(order);
        foreach (var (key, value) in map)
        {
            copy[key] = value;
        }

        return copy;
    }
}
