using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Services.Osd.Tiers;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>Checks whether a file system may use a pool, by the rules of ceph-mon 16.2.15, and tags the pools that it uses.</summary>
internal static class FsPools
{
    public const string Application = "cephfs";

    public enum Use
    {
        Metadata,
        DefaultData,
        Data,
    }

    /// <exception cref="CommandException">The pool cannot be used. The message gives the reason.</exception>
    public static void Check(long id, string name, PendingOsdMap map, Use use, bool isForced)
    {
        var pool = map.FindPool(id)!;
        Refuse.If(pool.TierOf >= 0, Errno.Invalid, $"pool '{name}' (id '{id}') is already in use as a cache tier.");

        // Check the flag too: a pool that has ever had a pool snapshot cannot hold the self-managed snapshots of a file system.
        if (pool.Snaps.Count > 0 || (pool.Flags & PoolFlags.PoolSnaps) != 0)
        {
            throw new CommandException(Errno.NotSupported, $"pool({id}) already has mon-managed snaps; can't attach pool to fs");
        }

        if (pool.Type == PoolType.Erasure)
        {
            CheckErasureCoded($"pool '{name}' (id '{id}') is an erasure-coded pool", pool, map, use, isForced);
        }

        if (!isForced && pool.Applications.Count > 0 && !pool.Applications.ContainsKey(Application))
        {
            throw new CommandException(Errno.Invalid, $" pool '{name}' (id '{id}') has a non-CephFS application enabled.");
        }
    }

    /// <summary>Records the file system's name in a pool's application metadata, to which OSD capabilities refer.</summary>
    public static void Tag(FsWriter writer, long id, string key, string name)
    {
        var osds = writer.PendingOsdMap;
        var pool = osds.FindPool(id)!;
        var applications = new SortedDictionary<string, OrderedDictionary<string, string>>(
            pool.Applications.ToDictionary(), StringComparer.Ordinal);
        var metadata = applications.TryGetValue(Application, out var known)
            ? new SortedDictionary<string, string>(known.ToDictionary(), StringComparer.Ordinal)
            : new SortedDictionary<string, string>(StringComparer.Ordinal);
        metadata[key] = name;
        applications[Application] = new OrderedDictionary<string, string>(metadata);
        osds.NewPools[id] = pool with { Applications = applications };
        writer.ProposeOsdMap();
    }

    public static bool CanOverwrite(PgPool pool) => pool.Type != PoolType.Erasure || (pool.Flags & PoolFlags.EcOverwrites) != 0;

    private static void CheckErasureCoded(string what, PgPool pool, PendingOsdMap map, Use use, bool isForced)
    {
        if (use == Use.Metadata)
        {
            throw new CommandException(
                Errno.Invalid, $"{what}.  Use of erasure-coded pools for CephFS metadata is not permitted");
        }

        if (use == Use.DefaultData && !isForced)
        {
            throw new CommandException(
                Errno.Invalid,
                $"{what}. Use of an EC pool for the default data pool is discouraged; see the online CephFS documentation for more "
                + "information. Use --force to override.");
        }

        if (!CanOverwrite(pool))
        {
            var cache = map.FindPool(pool.WriteTier);
            Refuse.If(cache is null, Errno.Invalid, $"{what}, with no overwrite support");
            Refuse.If(
                (CacheMode)cache.CacheMode is not (CacheMode.WriteBack or CacheMode.ReadProxy),
                Errno.Invalid,
                $"{what}, and has a write tier ({map.PoolNames()[pool.WriteTier]}) that is configured to forward writes; use 'writeback'");
        }
    }
}
