using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The settings of <c>osd pool set</c> that are one bit of a pool's flags.</summary>
internal static class PoolFlagSettings
{
    public static IReadOnlyDictionary<string, PoolFlags> Bits { get; } = new Dictionary<string, PoolFlags>
    {
        ["hashpspool"] = PoolFlags.HashPsPool,
        ["allow_ec_overwrites"] = PoolFlags.EcOverwrites,
        ["nodelete"] = PoolFlags.NoDelete,
        ["nopgchange"] = PoolFlags.NoPgChange,
        ["nosizechange"] = PoolFlags.NoSizeChange,
        ["write_fadvise_dontneed"] = PoolFlags.WriteFadviseDontNeed,
        ["noscrub"] = PoolFlags.NoScrub,
        ["nodeep-scrub"] = PoolFlags.NoDeepScrub,
        ["eio"] = PoolFlags.Eio,
        ["bulk"] = PoolFlags.Bulk,
        ["allow_ec_optimizations"] = PoolFlags.EcOptimizations,
    };

    public static PgPool Set(OsdMapWriter writer, long id, string name, bool isOn, bool isConfirmed)
    {
        var pool = writer.Pending.FindPool(id)!;
        switch (name)
        {
            case "allow_ec_overwrites":
                Refuse.If(pool.Type != PoolType.Erasure, Errno.Invalid, "ec overwrites can only be enabled for an erasure coded pool");

                // Objects that have already been overwritten would become unreadable.
                Refuse.If(!isOn, Errno.Invalid, "ec overwrites cannot be disabled once enabled");
                RequireBlueStore(writer, pool);
                break;
            case "allow_ec_optimizations" when isOn != ((pool.Flags & PoolFlags.EcOptimizations) != 0):
                Refuse.If(!isOn, Errno.Invalid, "allow_ec_optimizations cannot be disabled once enabled");
                return WhyNotOptimized(writer.Pending, pool) is { } why
                    ? throw new CommandException(Errno.Invalid, $"allow_ec_optimizations needs {why}")
                    : Optimize(writer.Pending, id);
            case "hashpspool" when !isConfirmed:
                throw new CommandException(
                    Errno.PermissionDenied,
                    "are you SURE?  this will remap all placement groups in this pool, this triggers large data movement, "
                    + "pass --yes-i-really-mean-it if you really do.");
        }

        return pool with { Flags = isOn ? pool.Flags | Bits[name] : pool.Flags & ~Bits[name] };
    }

    /// <summary>
    /// Applies the <c>osd_pool_default_flag_*</c> options to a new pool, except for flags that the pool does not support.
    /// </summary>
    public static void SetDefaults(OsdMapWriter writer, long id)
    {
        var map = writer.Pending;
        foreach (var name in ((string[])["nodelete", "nopgchange", "nosizechange", "bulk"]).Where(IsDefault))
        {
            map.NewPools[id] = Set(writer, id, name, isOn: true, isConfirmed: false);
        }

        if (map.OsdRelease >= Release.Tentacle && IsDefault("ec_optimizations") && WhyNotOptimized(map, map.NewPools[id]) is null)
        {
            map.NewPools[id] = Optimize(map, id);
        }

        bool IsDefault(string name) => writer.Context.Config.Find($"osd_pool_default_flag_{name}") == "true";
    }

    // An overwritten shard has no checksum of its own, so only BlueStore's checksums can detect corruption.
    private static void RequireBlueStore(OsdMapWriter writer, PgPool pool) => Refuse.If(
        !writer.Context.Config.Get(MonitorKeys.SkipsBlueStoreCheck)
        && PoolFullness.DevicesOf(writer.Pending.Crush, pool)
            .Any(osd => writer.Metadata.FindPending(osd)?.GetValueOrDefault("osd_objectstore") is not (null or "bluestore")),
        Errno.Invalid,
        "pool must only be stored on bluestore for scrubbing to work; see 'ceph osd count-metadata osd_objectstore'");

    private static string? WhyNotOptimized(PendingOsdMap map, PgPool pool)
    {
        if (pool.Type != PoolType.Erasure || map.FindProfile(pool.ErasureCodeProfile) is not { } stored)
        {
            return "an erasure coded pool";
        }

        var profile = ErasureCodeProfile.Read(stored);
        if (profile.Parameters["plugin"] is not ("isa" or "jerasure") || profile.Parameters["technique"] != "reed_sol_van")
        {
            return "a profile with technique=reed_sol_van, of plugin=isa or jerasure";
        }

        var stripeUnit = pool.StripeWidth / profile.Code.DataChunks;
        return stripeUnit % 4096 != 0 ? "a stripe_unit that is a multiple of 4096" : null;
    }

    /// <summary>
    /// Enables <c>allow_ec_optimizations</c>. Only the first data shard and the parity shards then see every write, so only they
    /// can be the primary. Existing <c>pg_temp</c> entries are converted to the new order.
    /// </summary>
    private static PgPool Optimize(PendingOsdMap map, long id)
    {
        var pool = map.FindPool(id)!;
        var dataShards = ErasureCodeProfile.Read(map.FindProfile(pool.ErasureCodeProfile)!).Code.DataChunks;
        pool = pool with { Flags = pool.Flags | PoolFlags.EcOptimizations, NonPrimaryShards = (UInt128.One << dataShards) - 2 };
        foreach (var (pg, osds) in map.Preview().Client.PgTemp.Where(pair => pair.Key.Pool == id))
        {
            map.NewPgTemp[pg] = osds.Length == pool.Size ? pool.ToPgTemp(osds) : [];
        }

        return pool;
    }
}
