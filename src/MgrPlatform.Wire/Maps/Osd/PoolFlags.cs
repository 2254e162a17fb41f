namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The flags of a pool. <see cref="OsdFlagNames.ToPoolFlagNames"/> returns Ceph's names for them.</summary>
[Flags]
public enum PoolFlags : ulong
{
    None = 0,

    /// <summary>The pool's id is hashed into the placement seed of each PG.</summary>
    HashPsPool = 1 << 0,
    Full = 1 << 1,
    EcOverwrites = 1 << 2,

    /// <summary>The pool is or was a cache tier, so some clones of an object may be missing.</summary>
    IncompleteClones = 1 << 3,
    NoDelete = 1 << 4,
    NoPgChange = 1 << 5,
    NoSizeChange = 1 << 6,
    WriteFadviseDontNeed = 1 << 7,
    NoScrub = 1 << 8,
    NoDeepScrub = 1 << 9,

    /// <summary>The pool has reached a quota.</summary>
    FullQuota = 1 << 10,
    NearFull = 1 << 11,
    BackfillFull = 1 << 12,

    /// <summary>Clients such as RBD and CephFS manage the snapshots.</summary>
    SelfManagedSnaps = 1 << 13,

    /// <summary>Snapshots cover the whole pool and are made with <c>osd pool mksnap</c>.</summary>
    PoolSnaps = 1 << 14,

    /// <summary>Some of the pool's first PGs do not exist yet.</summary>
    Creating = 1 << 15,
    Eio = 1 << 16,
    Bulk = 1 << 17,
    Crimson = 1 << 18,
    EcOptimizations = 1 << 19,

    /// <summary>Both snapshot modes. A pool uses at most one.</summary>
    SnapModes = SelfManagedSnaps | PoolSnaps,
}
