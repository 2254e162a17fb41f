using System.Globalization;
using System.Numerics;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>Makes the snapshot of a healthy cluster of a given size. The same size always gives the same placement and usage.</summary>
public static class ClusterGenerator
{
    public const int MinOsds = GeneratedLayout.MinHosts;
    public const int MinPgs = 128;
    public const int MaxPgs = 131072;
    public const ulong MinDbSize = 4UL << 30;
    public const ulong MaxDbSize = 4UL << 40;

    internal const int DataShards = 4;

    private const int CodingShards = 2;
    private const string Profile = "k4m2";
    private const uint Epoch = 1;
    private const uint FullWeight = 0x10000;
    private const long FsMetadataPool = 1;
    private const long FsDataPool = 2;

    // With the pools below, this gives an OSD about 100 PGs.
    private const int PgsPerOsd = 20;

    private static readonly Pool[] Pools =
    [
        new(FsMetadataPool, "fsmeta", "cephfs", GeneratedLayout.SsdRule, Divisor: 16, PgSize: 0.05),
        new(FsDataPool, "fsdata", "cephfs", GeneratedLayout.HddRule, Divisor: 8, PgSize: 0.8),
        new(3, "rbd", "rbd", GeneratedLayout.HddRule, Divisor: 2, PgSize: 1),
        new(4, "rbd-fast", "rbd", GeneratedLayout.SsdRule, Divisor: 16, PgSize: 1),
        new(5, "objects", "rgw", GeneratedLayout.ErasureRule, Divisor: 4, PgSize: 3),
    ];

    public static int DefaultPgs(int osds) =>
        Math.Clamp((int)BitOperations.RoundUpToPowerOf2((uint)(osds * PgsPerOsd)), MinPgs, MaxPgs);

    /// <param name="pgs">Of all pools together; a power of two.</param>
    /// <param name="dbSize">The size of each hard disk's DB device; 0 for none.</param>
    public static ClusterSnapshot Generate(int osds, int pgs, DateTimeOffset now, ulong dbSize = 0)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(osds, MinOsds);
        ArgumentOutOfRangeException.ThrowIfLessThan(pgs, MinPgs);
        var layout = new GeneratedLayout(osds, dbSize);
        var map = MakeOsdMap(osds, pgs, layout, UTime.From(now));
        return new ClusterSnapshot
        {
            Created = now,
            OsdMap = map,
            PgMap = new GeneratedStatistics(map, layout).Build(Pools.ToDictionary(static pool => pool.Id, static pool => pool.PgSize)),
            FsMap = MakeFsMap(UTime.From(now)),
            Metadata = MakeMetadata(osds, layout),
        };
    }

    private static OsdMap MakeOsdMap(int osds, int pgs, GeneratedLayout layout, UTime now)
    {
        var addresses = Each(EntityAddressVector.Empty);
        var client = new OsdMapClientPart
        {
            Fsid = Guid.NewGuid(),
            Epoch = Epoch,
            Created = now,
            Modified = now,
            LastUpChange = now,
            LastInChange = now,
            Flags = OsdMapFlags.SortBitwise | OsdMapFlags.RecoveryDeletes | OsdMapFlags.PurgedSnapDirs | OsdMapFlags.PgLogHardLimit,
            Pools = Pools.ToDictionary(static pool => pool.Id, pool => MakePool(pool, (uint)(pgs / pool.Divisor), now)),
            PoolNames = Pools.ToDictionary(static pool => pool.Id, static pool => pool.Name),
            PoolMax = Pools.Length,
            MaxOsd = osds,
            OsdStates = Each((uint)(OsdState.Exists | OsdState.Up)),
            OsdWeights = Each(FullWeight),
            ClientAddresses = addresses,
            Crush = layout.Crush,
            CrushVersion = 1,
            ErasureCodeProfiles = new SortedDictionary<string, OrderedDictionary<string, string>>(StringComparer.Ordinal)
            {
                ["default"] = MakeProfile(2, 2),
                [Profile] = MakeProfile(DataShards, CodingShards),
            },
        };
        var daemons = new OsdMapDaemonPart
        {
            ClusterAddresses = addresses,
            HeartbeatBackAddresses = addresses,
            HeartbeatFrontAddresses = addresses,
            Infos = Each(new OsdInfo(0, 0, Epoch, Epoch, 0, 0)),
            ExtraInfos = Each(OsdExtraInfo.None with { Features = Features.Default }),
            Uuids = [.. Enumerable.Range(0, osds).Select(static _ => Guid.NewGuid())],
            NearFullRatio = 0.85f,
            BackfillFullRatio = 0.9f,
            FullRatio = 0.95f,
            RequireMinCompatClient = Release.Luminous,
            RequireOsdRelease = Release.Pacific,
        };
        return new OsdMap(client, daemons, 0);

        T[] Each<T>(T value) => [.. Enumerable.Repeat(value, osds)];
    }

    private static OrderedDictionary<string, string> MakeProfile(int k, int m) =>
        new() { ["k"] = $"{k}", ["m"] = $"{m}", ["plugin"] = "jerasure", ["technique"] = "reed_sol_van" };

    private static PgPool MakePool(Pool pool, uint pgs, UTime now)
    {
        var replicated = new PgPool
        {
            Size = 3,
            MinSize = 2,
            CrushRule = pool.Rule,
            PgCount = pgs,
            PgpCount = pgs,
            PgCountTarget = pgs,
            PgpCountTarget = pgs,
            PgCountPending = pgs,
            Flags = PoolFlags.HashPsPool,
            LastChange = Epoch,
            CreateTime = now,
            Applications = new Dictionary<string, OrderedDictionary<string, string>>
            {
                [pool.Application] = pool.Id switch
                {
                    FsMetadataPool => new() { ["metadata"] = "cephfs" },
                    FsDataPool => new() { ["data"] = "cephfs" },
                    _ => [],
                },
            },
        };
        return pool.Rule != GeneratedLayout.ErasureRule ? replicated : replicated with
        {
            Type = PoolType.Erasure,
            Size = DataShards + CodingShards,
            MinSize = DataShards + 1,
            ErasureCodeProfile = Profile,
            StripeWidth = DataShards * 4096,
        };
    }

    private static FsMap MakeFsMap(UTime now)
    {
        var active = new MdsInfo { Gid = 1, Name = "m", Rank = 0, State = MdsState.Active };
        var standby = new MdsInfo { Gid = 2, Name = "n", State = MdsState.Standby };
        var filesystem = new MdsMap
        {
            Epoch = Epoch,
            FsName = "cephfs",
            Flags = MdsMapFlags.AllowSnaps | MdsMapFlags.AllowMultimdsSnaps,
            MaxMds = 1,
            MaxFileSize = 1UL << 40,
            SessionTimeout = 60,
            SessionAutoclose = 300,
            MetadataPool = FsMetadataPool,
            DataPools = [FsDataPool],
            Created = now,
            Modified = now,
            Enabled = true,
            In = [0],
            Up = new Dictionary<int, ulong> { [0] = active.Gid },
            Daemons = new Dictionary<ulong, MdsInfo> { [active.Gid] = active },
        };
        return new FsMap
        {
            Epoch = Epoch,
            NextFilesystemId = 2,
            DefaultFilesystem = 1,
            EnableMultiple = true,
            EverEnabledMultiple = true,
            Filesystems = [new Filesystem(1, filesystem, MirrorInfo.None)],
            MdsRoles = new Dictionary<ulong, int> { [active.Gid] = 1, [standby.Gid] = -1 },
            Standbys = new Dictionary<ulong, MdsInfo> { [standby.Gid] = standby },
            StandbyEpochs = new Dictionary<ulong, uint> { [standby.Gid] = Epoch },
        };
    }

    private static Dictionary<string, IReadOnlyDictionary<string, string>> MakeMetadata(int osds, GeneratedLayout layout)
    {
        var metadata = new Dictionary<string, IReadOnlyDictionary<string, string>>
        {
            ["mds.m"] = RecordedMetadata.OfMds(0, layout.HostOf(0)),
            ["mds.n"] = RecordedMetadata.OfMds(1, layout.HostOf(osds - 1)),
        };
        var recorded = RecordedMetadata.OfOsd(0, "", "");
        foreach (var host in Enumerable.Range(0, osds).GroupBy(layout.HostOf))
        {
            foreach (var (slot, osd) in host.Index())
            {
                var device = $"sd{(char)('b' + slot)}";
                var fields = new Dictionary<string, string>(recorded)
                {
                    ["hostname"] = host.Key,
                    ["osd_data"] = $"/var/lib/ceph/osd/ceph-{osd}",
                    ["osd_objectstore"] = "bluestore",
                    ["bluestore_min_alloc_size"] = "4096",
                    ["bluestore_bdev_size"] = layout.SizeOf(osd).ToString(CultureInfo.InvariantCulture),
                    ["bluestore_bdev_type"] = layout.ClassOf(osd),
                    ["default_device_class"] = layout.ClassOf(osd),
                    ["rotational"] = layout.IsSsd(osd) ? "0" : "1",
                    ["journal_rotational"] = layout.IsSsd(osd) || layout.DbSizeOf(osd) > 0 ? "0" : "1",
                    ["devices"] = device,
                    ["device_ids"] = $"{device}=SIMULATED_{layout.ClassOf(osd).ToUpperInvariant()}_{osd:D6}",
                    ["bluefs_dedicated_db"] = layout.DbSizeOf(osd) > 0 ? "1" : "0",
                };
                if (layout.DbSizeOf(osd) > 0)
                {
                    fields["bluefs_db_size"] = layout.DbSizeOf(osd).ToString(CultureInfo.InvariantCulture);
                    fields["bluefs_db_type"] = "ssd";
                    fields["bluefs_db_rotational"] = "0";
                }

                metadata[$"osd.{osd}"] = fields;
            }
        }

        return metadata;
    }

    /// <param name="Divisor">The pool has this fraction of all PGs.</param>
    /// <param name="PgSize">Relative to the other pools' PGs.</param>
    private sealed record Pool(long Id, string Name, string Application, byte Rule, int Divisor, double PgSize);
}
