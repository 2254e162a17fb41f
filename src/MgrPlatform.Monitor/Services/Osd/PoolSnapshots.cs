using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Adds and removes pool snapshots, and allocates the IDs of self-managed snapshots. A pool permanently uses only one of the two
/// kinds: in a pool with the <c>pool_snaps</c> flag, OSDs keep no clones for self-managed snapshots.
/// </summary>
internal static class PoolSnapshots
{
    /// <summary>The first self-managed snapshot ID. Ceph skips 1, which old clients used to detect the snapshot mode.</summary>
    public const ulong FirstSelfManaged = 2;

    /// <summary>The highest snapshot ID. Ceph reserves the two higher values for the head and the snapdir.</summary>
    public const ulong LastId = ulong.MaxValue - 2;

    // No pool's snap_seq gets this high by counting, so Repair ignores removed IDs from here on.
    private const ulong ImplausibleId = 1ul << 62;

    public static PgPool Add(PgPool pool, string name, uint epoch, UTime now)
    {
        RequireNoTier(pool);
        var id = pool.SnapSequence + 1;
        return pool with
        {
            Flags = pool.Flags | PoolFlags.PoolSnaps,
            SnapSequence = id,
            SnapEpoch = epoch,
            Snaps = new SortedDictionary<ulong, PoolSnap>(pool.Snaps.ToDictionary()) { [id] = new PoolSnap(id, now, name) },
        };
    }

    public static void Remove(PendingOsdMap map, long poolId, PgPool pool, string name)
    {
        RequireNoTier(pool);
        var snaps = new SortedDictionary<ulong, PoolSnap>(pool.Snaps.ToDictionary());
        var id = snaps.First(pair => pair.Value.Name == name).Key;
        snaps.Remove(id);
        map.NewPools[poolId] = pool with { Snaps = snaps, SnapSequence = pool.SnapSequence + 1, SnapEpoch = map.Epoch };
        Add(map.NewRemovedSnaps, poolId, id);
    }

    /// <summary>Allocates the next self-managed snapshot ID.</summary>
    public static ulong AddSelfManaged(PendingOsdMap map, long poolId, PgPool pool)
    {
        RequireNoTier(pool);
        var id = Math.Max(pool.SnapSequence + 1, FirstSelfManaged);
        map.NewPools[poolId] = pool with { Flags = pool.Flags | PoolFlags.SelfManagedSnaps, SnapSequence = id, SnapEpoch = map.Epoch };
        return id;
    }

    /// <param name="isUsedByFilesystem">
    /// Whether CephFS uses the pool. A removal advances <c>snap_seq</c>, and the skipped ID is normally recorded as spent. An MDS
    /// allocates its own IDs and may still use that one.
    /// </param>
    public static void RemoveSelfManaged(PendingOsdMap map, long poolId, PgPool pool, ulong id, bool isUsedByFilesystem)
    {
        RequireNoTier(pool);
        map.NewPools[poolId] = pool with { SnapSequence = pool.SnapSequence + 1, SnapEpoch = map.Epoch };
        Add(map.NewRemovedSnaps, poolId, id);
        if (!isUsedByFilesystem)
        {
            Add(map.SpentSnaps, poolId, pool.SnapSequence + 1);
        }
    }

    /// <summary>Queues the removal of a CephFS snapshot, whose ID an MDS has allocated.</summary>
    public static void RemoveFilesystemSnap(PendingOsdMap map, long poolId, PgPool pool, ulong id)
    {
        map.NewPools[poolId] = pool with
        {
            Flags = pool.Flags | PoolFlags.SelfManagedSnaps,
            SnapSequence = Math.Max(pool.SnapSequence, id),
            SnapEpoch = map.Epoch,
        };
        Add(map.NewRemovedSnaps, poolId, id);
    }

    /// <summary>
    /// Repairs three faults that earlier releases allowed. A pool could have both snapshot modes, which left its self-managed
    /// snapshots empty. It could have neither mode, which OSDs treat as pool snapshots. And it could have removed IDs above
    /// <c>snap_seq</c>, which would be allocated again.
    /// </summary>
    /// <param name="removed">The pool's snapshots that are removed but not yet purged.</param>
    /// <returns>The repaired pool, or null if it needs no repair.</returns>
    public static PgPool? Repair(PgPool pool, IReadOnlyList<SnapInterval> removed, bool isUsedByFilesystem)
    {
        var flags = pool.Flags;
        var hasBothModes = (flags & PoolFlags.PoolSnaps) != 0 && ((flags & PoolFlags.SelfManagedSnaps) != 0 || isUsedByFilesystem);
        var hasNoMode = (flags & PoolFlags.SnapModes) == 0 && pool.SnapSequence > 0;
        if (pool.Snaps.Count == 0 && (hasBothModes || hasNoMode))
        {
            flags = (flags & ~PoolFlags.PoolSnaps) | PoolFlags.SelfManagedSnaps;
        }

        var last = removed.Select(static run => SnapIntervals.EndOf(run) - 1).Where(static id => id < ImplausibleId)
            .DefaultIfEmpty(0ul).Max();
        return flags == pool.Flags && last <= pool.SnapSequence
            ? null
            : pool with { Flags = flags, SnapSequence = Math.Max(pool.SnapSequence, last) };
    }

    private static void Add(SortedDictionary<long, SnapInterval[]> sets, long pool, ulong id) =>
        sets[pool] = SnapIntervals.Union(sets.GetValueOrDefault(pool, []), [new SnapInterval(id, 1)]);

    public static void RequireNoTier(PgPool pool) =>
        Refuse.If(pool.TierOf >= 0, Errno.Invalid, "this pool is a cache tier: manage snapshots on its base pool");
}
