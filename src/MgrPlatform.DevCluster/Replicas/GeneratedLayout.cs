using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>The hardware of a generated cluster: racks of hosts, each with hard disks and a few SSDs.</summary>
internal sealed class GeneratedLayout
{
    public const int MinHosts = 8;
    public const byte HddRule = 0;
    public const byte SsdRule = 1;
    public const byte ErasureRule = 2;

    private const int OsdsPerHost = 12;
    private const int OsdsPerSsd = 6;
    private const int MinOsdsWithSsd = 3;
    private const int HostsPerRack = 10;
    private const ulong HddSize = 8_001_563_222_016;
    private const ulong SsdSize = 1_920_383_410_176;
    private const int Hdd = 0;
    private const int Ssd = 1;
    private const ushort HostType = 1;
    private const ushort RackType = 3;
    private const ushort RootType = 11;

    private static readonly string[] Classes = ["hdd", "ssd"];
    private static readonly string[] Types =
        ["osd", "host", "chassis", "rack", "row", "pdu", "pod", "room", "datacenter", "zone", "region", "root"];

    private readonly ulong _dbSize;
    private readonly int[] _hostOf;
    private readonly int[] _classOf;
    private readonly List<CrushBucket?> _buckets = [];
    private readonly SortedDictionary<int, string> _names = [];
    private readonly SortedDictionary<int, int> _itemClasses = [];
    private readonly SortedDictionary<int, OrderedDictionary<int, int>> _shadows = [];

    /// <param name="dbSize">The size of each hard disk's DB device; 0 for none.</param>
    public GeneratedLayout(int osds, ulong dbSize)
    {
        _dbSize = dbSize;
        var hosts = Math.Max(MinHosts, (osds + OsdsPerHost - 1) / OsdsPerHost);
        _hostOf = [.. Enumerable.Range(0, osds).Select(osd => (int)((long)osd * hosts / osds))];
        _classOf = new int[osds];
        HasSsds = osds / hosts >= MinOsdsWithSsd;
        var byHost = Enumerable.Range(0, osds).GroupBy(osd => _hostOf[osd]).ToList();
        foreach (var osd in byHost.Where(_ => HasSsds).SelectMany(static host => host.TakeLast(((host.Count() - 1) / OsdsPerSsd) + 1)))
        {
            _classOf[osd] = Ssd;
        }

        for (var osd = 0; osd < osds; osd++)
        {
            _names[osd] = $"osd.{osd}";
            _itemClasses[osd] = _classOf[osd];
        }

        var hostIds = byHost.Select(host => AddBucket(HostOf(host.First()), HostType, [.. host])).ToList();
        var racks = hostIds.Chunk(HostsPerRack).Select((ids, rack) => AddBucket($"rack-{rack + 1:D2}", RackType, ids)).ToArray();
        Crush = Build(AddBucket("default", RootType, racks));
    }

    /// <summary>Small hosts have only hard disks, which the SSD rule then uses.</summary>
    public bool HasSsds { get; }

    public CrushMap Crush { get; }

    public bool IsSsd(int osd) => _classOf[osd] == Ssd;

    public string ClassOf(int osd) => Classes[_classOf[osd]];

    public string HostOf(int osd) => $"node-{_hostOf[osd] + 1:D3}";

    /// <summary>The size of the main device.</summary>
    public ulong SizeOf(int osd) => IsSsd(osd) ? SsdSize : HddSize;

    public ulong DbSizeOf(int osd) => IsSsd(osd) ? 0 : _dbSize;

    /// <summary>The size that BlueStore reports, from which a new OSD also takes its CRUSH weight.</summary>
    public ulong TotalOf(int osd) => SizeOf(osd) + DbSizeOf(osd);

    private int ClassCount => HasSsds ? 2 : 1;

    private static CrushRule Rule(byte id, PoolType type, params CrushStep[] steps) =>
        new(id, (byte)type, 1, 10, [.. steps, new CrushStep(CrushOperation.Emit, 0, 0)]);

    private CrushMap Build(int root)
    {
        var hdds = new CrushStep(CrushOperation.Take, _shadows[root][Hdd], 0);
        var ssds = new CrushStep(CrushOperation.Take, _shadows[root][ClassCount - 1], 0);
        var hosts = new CrushStep(CrushOperation.ChooseLeafFirst, 0, HostType);
        return new CrushMap
        {
            MaxDevices = _classOf.Length,
            Buckets = _buckets,
            Rules =
            [
                Rule(HddRule, PoolType.Replicated, hdds, hosts),
                Rule(SsdRule, PoolType.Replicated, ssds, hosts),
                Rule(
                    ErasureRule,
                    PoolType.Erasure,
                    new CrushStep(CrushOperation.SetChooseLeafTries, 5, 0),
                    new CrushStep(CrushOperation.SetChooseTries, 100, 0),
                    hdds,
                    new CrushStep(CrushOperation.ChooseLeafIndependent, 0, HostType)),
            ],
            RuleNames = new SortedDictionary<int, string> { [HddRule] = "replicated_rule", [SsdRule] = "fast", [ErasureRule] = "erasure" },
            TypeNames = new SortedDictionary<int, string>(Types.Index().ToDictionary()),
            ItemNames = _names,
            ItemClasses = _itemClasses,
            ClassNames = new SortedDictionary<int, string>(Classes.Take(ClassCount).Index().ToDictionary()),
            ClassBuckets = _shadows,
        };
    }

    /// <summary>Adds a bucket and its shadow for each device class.</summary>
    private int AddBucket(string name, ushort type, int[] items)
    {
        var id = AddPlainBucket(name, type, items);
        _shadows[id] = [];
        foreach (var deviceClass in Enumerable.Range(0, ClassCount))
        {
            var members = items.Where(item => item < 0 || _classOf[item] == deviceClass)
                .Select(item => item < 0 ? _shadows[item][deviceClass] : item);
            var shadow = AddPlainBucket($"{name}~{Classes[deviceClass]}", type, [.. members]);
            _shadows[id][deviceClass] = shadow;
            _itemClasses[shadow] = deviceClass;
        }

        return id;
    }

    private int AddPlainBucket(string name, ushort type, int[] items)
    {
        // A CRUSH weight is the size in TiB, in units of 1/65536.
        uint[] weights = [.. items.Select(item => item < 0 ? _buckets[-1 - item]!.Weight : (uint)(TotalOf(item) >> 24))];
        var id = -1 - _buckets.Count;
        _buckets.Add(new CrushBucket(id, type, CrushAlgorithm.Straw2, 0, (uint)weights.Sum(static w => w), items, weights, []));
        _names[id] = name;
        return id;
    }
}
