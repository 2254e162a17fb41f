using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>Creates three racks of three hosts with mixed disks, and pools with replicated, erasure-coded and nested rules.</summary>
internal sealed class RandomLayout(SimulatedMonitor monitor, Random random)
{
    public const int Racks = 3;
    public const string MergingPool = "hosts";

    private const long Terabyte = 1_000_000_000_000;
    private const int HostsPerRack = 3;
    private const int OsdType = 0;
    private const int HostType = 1;
    private const int RackType = 3;

    private readonly Dictionary<string, Func<IReadOnlyList<Disk>, bool>> _rules = [];

    /// <summary>By OSD ID.</summary>
    public List<Disk> Disks { get; } = [];

    public void Create()
    {
        for (var host = 0; host < Racks * HostsPerRack; host++)
        {
            AddHost(rack: host % Racks);
        }

        monitor.Run("osd set-require-min-compat-client", new { version = "luminous" });
        AddProfile(k: 2, m: 2);
        AddProfile(k: 4, m: 2);
        AddPool(MergingPool, 64, null, static disks => AreApart(disks, Host), Step(CrushOperation.ChooseLeafFirst, 0, HostType));
        AddPool("racks", 24, null, static disks => AreApart(disks, Rack), Step(CrushOperation.ChooseLeafFirst, 0, RackType));
        AddPool("erasure", 16, "k2m2", static disks => AreApart(disks, Host), Step(CrushOperation.ChooseLeafIndependent, 0, HostType));
        if (random.Next(2) == 0)
        {
            CrushStep[] steps =
                [Step(CrushOperation.ChooseIndependent, 3, RackType), Step(CrushOperation.ChooseLeafIndependent, 2, HostType)];
            AddPool("nested", 16, "k4m2", static disks => ArePaired(disks, Rack) && AreApart(disks, Host), steps);
        }
        else
        {
            CrushStep[] steps = [Step(CrushOperation.ChooseIndependent, 3, HostType), Step(CrushOperation.ChooseIndependent, 2, OsdType)];
            AddPool("nested", 16, "k4m2", static disks => ArePaired(disks, Host), steps);
        }
    }

    public void AddHost(int rack)
    {
        var name = $"host-{Disks.DistinctBy(Host).Count()}";
        var size = random.Next(4) == 0 ? 8 * Terabyte : 4 * Terabyte;
        var db = random.Next(2) == 0 ? size / 10 : 0;
        for (var count = random.Next(2, 4); count > 0; count--)
        {
            var disk = new Disk(name, $"rack-{rack}", size, db);
            monitor.AddOsd(Disks.Count, disk.Size / (double)(1L << 40), disk.Host, disk.Rack);
            Disks.Add(disk);
        }
    }

    /// <summary>Whether a complete set of OSDs obeys the pool's rule. This does not use the product's rule logic.</summary>
    public bool IsLegal(string pool, IReadOnlyList<int> osds) =>
        osds.Distinct().Count() == osds.Count && _rules[pool]([.. osds.Select(osd => Disks[osd])]);

    private static string Host(Disk disk) => disk.Host;

    private static string Rack(Disk disk) => disk.Rack;

    private static bool AreApart(IEnumerable<Disk> disks, Func<Disk, string> bucket) =>
        disks.GroupBy(bucket).All(static same => same.Count() == 1);

    /// <summary>Positions 0 and 1 share a bucket, 2 and 3 another, and so on.</summary>
    private static bool ArePaired(IReadOnlyList<Disk> disks, Func<Disk, string> bucket) =>
        disks.Chunk(2).All(pair => bucket(pair[0]) == bucket(pair[1])) && AreApart(disks.Chunk(2).Select(static pair => pair[0]), bucket);

    private static CrushStep Step(CrushOperation operation, int count, int type) => new(operation, count, type);

    private void AddProfile(int k, int m) =>
        monitor.Run("osd erasure-code-profile set", new { name = $"k{k}m{m}", profile = (string[])[$"k={k}", $"m={m}"] });

    /// <param name="profile">Null for a replicated pool.</param>
    private void AddPool(string name, int pgs, string? profile, Func<IReadOnlyList<Disk>, bool> isLegal, params CrushStep[] steps)
    {
        _rules[name] = isLegal;
        var crush = monitor.Map.Client.Crush!;
        var id = crush.Rules.Count;
        var root = crush.ItemNames.Single(static item => item.Value == "default").Key;
        CrushStep[] all =
        [
            Step(CrushOperation.SetChooseLeafTries, 20, 0),
            Step(CrushOperation.SetChooseTries, 200, 0),
            Step(CrushOperation.Take, root, 0),
            .. steps,
            Step(CrushOperation.Emit, 0, 0),
        ];
        crush = crush with
        {
            Rules = [.. crush.Rules, new CrushRule((byte)id, (byte)(profile is null ? PoolType.Replicated : PoolType.Erasure), 1, 10, all)],
            RuleNames = new SortedDictionary<int, string>(crush.RuleNames.ToDictionary()) { [id] = name },
        };
        monitor.Run("osd setcrushmap", new { }, WireWriter.Encode(crush));
        object pool = profile is null
            ? new { pool = name, pg_num = pgs, pool_type = "replicated", rule = name }
            : new { pool = name, pg_num = pgs, pool_type = "erasure", erasure_code_profile = profile, rule = name };
        monitor.Run("osd pool create", pool);
    }
}
