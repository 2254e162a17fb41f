using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Snapshots of pools, and the numbers of those that clients manage by themselves. A pool is for one kind or the other, for good: where its
/// flags say that it has snapshots of its own, OSDs keep nothing for those of clients.
/// </summary>
internal static class PoolSnapshots
{
    /// <summary>The first number that a client gets. Ceph leaves 1 out, by which old clients knew the mode.</summary>
    public const ulong FirstSelfManaged = 2;

    /// <summary>Ceph's last number of a snapshot; those above have other meanings.</summary>
    public const ulong LastId = ulong.MaxValue - 2;

    // No pool ever gets there by counting.
    private const ulong OutOfReach = 1ul << 62;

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

    /// <summary>The next number for a snapshot that a client manages.</summary>
    public static ulong AddSelfManaged(PendingOsdMap map, long poolId, PgPool pool)
    {
        RequireNoTier(pool);
        var id = Math.Max(pool.SnapSequence + 1, FirstSelfManaged);
        map.NewPools[poolId] = pool with { Flags = pool.Flags | PoolFlags.SelfManagedSnaps, SnapSequence = id, SnapEpoch = map.Epoch };
        return id;
    }

    /// <param name="isOfFilesystem">Metadata servers number their snapshots themselves, and may come to the number used up here.</param>
    public static void RemoveSelfManaged(PendingOsdMap map, long poolId, PgPool pool, ulong id, bool isOfFilesystem)
    {
        RequireNoTier(pool);
        map.NewPools[poolId] = pool with { SnapSequence = pool.SnapSequence + 1, SnapEpoch = map.Epoch };
        Add(map.NewRemovedSnaps, poolId, id);
        if (!isOfFilesystem)
        {
            Add(map.SpentSnaps, poolId, pool.SnapSequence + 1);
        }
    }

    /// <summary>A metadata server has deleted snapshots that it had numbered itself.</summary>
    public static void RemoveOfFilesystem(PendingOsdMap map, long poolId, PgPool pool, ulong id)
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
    /// Puts right what earlier releases let happen: pools for both kinds, in which clients' snapshots stayed empty; pools for neither,
    /// which OSDs take for pools with snapshots of their own; and removed snapshots with numbers that are still to be given out.
    /// </summary>
    /// <param name="removed">What was removed from it and is not purged yet.</param>
    /// <returns>Null when all is well.</returns>
    public static PgPool? Repair(PgPool pool, IReadOnlyList<SnapInterval> removed, bool isOfFilesystem)
    {
        var flags = pool.Flags;
        var isEmpty = pool.Snaps.Count == 0;
        if ((isEmpty && (flags & PoolFlags.PoolSnaps) != 0 && ((flags & PoolFlags.SelfManagedSnaps) != 0 || isOfFilesystem))
            || (isEmpty && (flags & PoolFlags.SnapModes) == 0 && pool.SnapSequence > 0))
        {
            flags = (flags & ~PoolFlags.PoolSnaps) | PoolFlags.SelfManagedSnaps;
        }

        var last = removed.Select(static run => SnapIntervals.EndOf(run) - 1).Where(static id => id < OutOfReach).DefaultIfEmpty(0ul).Max();
        return flags == pool.Flags && last <= pool.SnapSequence
            ? null
            : pool with { Flags = flags, SnapSequence = Math.Max(pool.SnapSequence, last) };
    }

    private static void Add(SortedDictionary<long, SnapInterval[]> sets, long pool, ulong id) =>
        sets[pool] = SnapIntervals.Union(sets.GetValueOrDefault(pool, []), [new SnapInterval(id, 1)]);

    public static void RequireNoTier(PgPool pool) =>
        Refuse.If(pool.TierOf >= 0, Errno.Invalid, "this pool is a cache tier: manage snapshots on its base pool");
}
