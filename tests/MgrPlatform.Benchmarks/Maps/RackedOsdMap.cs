using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Maps;

/// <summary>An OSD map with one pool, on disks of three sizes, 20 to a host and 10 hosts to a rack. One OSD in 50 is reweighted.</summary>
internal static class RackedOsdMap
{
    public const long PoolId = 1;

    private const uint Unit = 0x10000;
    private const ushort HostType = 1;
    private const ushort RackType = 3;
    private const ushort RootType = 11;

    public static OsdMap Create(int osds, uint pgs, PoolType type)
    {
        var map = LargeOsdMap.Grow(LargeOsdMap.Read(Path.Combine(AppContext.BaseDirectory, "OSDMap.full.bin")), osds);
        var size = (byte)(type == PoolType.Erasure ? 11 : 3);
        var pool = map.Client.Pools.Values.First() with { Type = type, Size = size, CrushRule = 0 };
        var client = map.Client with
        {
            Crush = CreateCrush(osds, type, map.Client.Crush!.TypeNames),
            Pools = new Dictionary<long, PgPool> { [PoolId] = pool },
            PoolNames = new Dictionary<long, string> { [PoolId] = "pool" },
            OsdStates = [.. Enumerable.Repeat((uint)(OsdState.Exists | OsdState.Up), osds)],
            OsdWeights = [.. Enumerable.Range(0, osds).Select(static osd => osd % 50 == 0 ? Unit * 9 / 10 : Unit)],
            PrimaryAffinity = [],
            PgTemp = new Dictionary<PgId, int[]>(),
            PrimaryTemp = new Dictionary<PgId, int>(),
            PgUpmap = new Dictionary<PgId, int[]>(),
            PgUpmapItems = new Dictionary<PgId, (int From, int To)[]>(),
        };
        return WithPgs(map with { Client = client }, pgs);
    }

    public static OsdMap WithPgs(OsdMap map, uint pgs)
    {
        var pool = map.Client.Pools[PoolId] with { PgCount = pgs, PgpCount = pgs, PgCountPending = pgs };
        return map with { Client = map.Client with { Pools = new Dictionary<long, PgPool> { [PoolId] = pool } } };
    }

    public static OsdMap WithOsdOut(OsdMap map, int osd)
    {
        uint[] weights = [.. map.Client.OsdWeights];
        weights[osd] = 0;
        return map with { Client = map.Client with { OsdWeights = weights } };
    }

    private static CrushMap CreateCrush(int osds, PoolType type, IReadOnlyDictionary<int, string> typeNames)
    {
        List<CrushBucket> buckets = [];
        var devices = Enumerable.Range(0, osds).Select(static osd => (Id: osd, Weight: Unit * (uint)(1 + (osd % 3))));
        var hosts = devices.Chunk(20).Select(items => AddBucket(buckets, HostType, items)).ToList();
        var racks = hosts.Chunk(10).Select(items => AddBucket(buckets, RackType, items)).ToArray();
        var root = AddBucket(buckets, RootType, racks);
        var choose = type == PoolType.Erasure ? CrushOperation.ChooseLeafIndependent : CrushOperation.ChooseLeafFirst;
        CrushStep[] steps = [new(CrushOperation.Take, root.Id, 0), new(choose, 0, HostType), new(CrushOperation.Emit, 0, 0)];
        return new CrushMap
        {
            MaxDevices = osds,
            Buckets = buckets,
            Rules = [new CrushRule(0, (byte)type, 1, 20, steps)],
            TypeNames = typeNames,
            ItemNames = Enumerable.Range(-buckets.Count, buckets.Count + osds)
                .ToDictionary(static id => id, static id => id < 0 ? $"bucket{-id}" : $"osd.{id}"),
            RuleNames = new Dictionary<int, string> { [0] = "rule" },
        };
    }

    private static (int Id, uint Weight) AddBucket(List<CrushBucket> buckets, ushort type, (int Id, uint Weight)[] items)
    {
        var id = -1 - buckets.Count;
        var weight = (uint)items.Sum(static item => item.Weight);
        int[] ids = [.. items.Select(static item => item.Id)];
        buckets.Add(new CrushBucket(id, type, CrushAlgorithm.Straw2, 0, weight, ids, [.. items.Select(static item => item.Weight)], []));
        return (id, weight);
    }
}
