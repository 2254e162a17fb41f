using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Accounting;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Commands;

/// <summary>How full OSDs are, along the CRUSH tree: what <c>ceph osd df</c> is printed from.</summary>
internal sealed class OsdUtilization
{
    private const float Unit = 0x10000;
    private const int DepthLimit = 64;

    private readonly PgMapSnapshot _map;
    private readonly HashSet<int>? _allowed;
    private readonly string? _class;
    private readonly List<OsdUse> _lines = [];
    private double _weights;
    private double _squares;

    private OsdUtilization(PgMapSnapshot map, CrushIndex crush, HashSet<int>? allowed, string? onlyClass)
    {
        _map = map;
        Crush = crush;
        _allowed = allowed;
        _class = onlyClass;
        Average = AverageOf();
        foreach (var node in crush.Roots().SelectMany(crush.Walk).Where(node => IsWanted(node.Id)))
        {
            Add(node, isStray: false);
        }

        AddStrays();
        var dumped = Lines.Where(static line => !line.IsBucket).Select(static line => line.Id).ToHashSet();
        Sum = allowed is null && onlyClass is null
            ? map.OsdSum
            : OsdSums.Of(map.Osds.Where(pair => dumped.Contains(pair.Key)).Select(static pair => pair.Value));
    }

    public CrushIndex Crush { get; }

    public OsdMap OsdMap => _map.OsdMap;

    public IReadOnlyList<OsdUse> Lines => _lines;

    /// <summary>In percent, over the OSDs that are in.</summary>
    public double Average { get; }

    public double MinDeviation { get; private set; } = -1;

    public double MaxDeviation { get; private set; } = -1;

    public double StandardDeviation => _weights > 0 ? Math.Sqrt(_squares / _weights) : 0;

    public OsdStat Sum { get; }

    /// <summary>The usage of all OSDs, or of a CRUSH node, device class or pool; null when the name is unknown.</summary>
    public static OsdUtilization? Of(PgMapSnapshot map, string filter)
    {
        var crush = CrushIndex.Of(map.OsdMap.Client.Crush);
        if (filter.Length == 0)
        {
            return new OsdUtilization(map, crush, null, null);
        }

        if (crush.Find(filter) is { } node)
        {
            return new OsdUtilization(map, crush, [node, .. crush.Below(node)], null);
        }

        if (crush.Map.ClassNames.Values.Contains(filter))
        {
            return new OsdUtilization(map, crush, null, filter);
        }

        return PoolNames.Find(map.OsdMap, filter) is { } pool
            ? new OsdUtilization(map, crush, OfPool(map.OsdMap, crush, pool), null)
            : null;
    }

    private static HashSet<int> OfPool(OsdMap map, CrushIndex crush, long pool)
    {
        var rules = map.Client.Crush?.Rules ?? [];
        var number = map.Client.Pools[pool].CrushRule;
        var takes = number < rules.Count && rules[number] is { } rule
            ? rule.Steps.Where(static step => step.Operation == CrushOperation.Take).Select(static step => step.First)
            : [];
        return [.. takes.SelectMany(take => crush.Below(take).Append(take))];
    }

    private bool IsWanted(int id) =>
        (_allowed is null || _allowed.Contains(id)) && (id < 0 || _class is null || Crush.ClassOf(id) == _class);

    private double AverageOf()
    {
        var sum = default(OsdSpace);
        for (var osd = 0; osd < OsdMap.Client.OsdStates.Count; osd++)
        {
            if (OsdMap.IsIn(osd) && IsWanted(osd) && _map.Osds.TryGetValue(osd, out var stat))
            {
                sum += OsdSpace.Of(stat);
            }
        }

        return sum.Kb > 0 ? 100.0 * sum.Used / sum.Kb : 0;
    }

    private void AddStrays()
    {
        var known = _lines.Select(static line => line.Id).ToHashSet();
        for (var osd = 0; osd < OsdMap.Client.OsdStates.Count; osd++)
        {
            if (OsdMap.Exists(osd) && !known.Contains(osd) && Crush.ParentOf(osd) is null && IsWanted(osd))
            {
                Add(new CrushTreeNode(osd, 0, 0, null, []), isStray: true);
            }
        }
    }

    private void Add(CrushTreeNode node, bool isStray)
    {
        var id = node.Id;
        var reweight = id < 0 ? -1 : OsdMap.WeightOf(id) / Unit;
        var space = SpaceOf(id, 0) ?? default;
        var deviation = Average != 0 ? space.Utilization / Average : 1;
        var pgs = id >= 0 && _map.PgsByOsd.TryGetValue(id, out var count) ? count.Acting : 0;
        _lines.Add(new OsdUse(node, reweight, space, space.Utilization, deviation, pgs, isStray));
        if (id >= 0 && reweight > 0)
        {
            MinDeviation = MinDeviation < 0 ? deviation : Math.Min(MinDeviation, deviation);
            MaxDeviation = Math.Max(MaxDeviation, deviation);
            _squares += reweight * (space.Utilization - Average) * (space.Utilization - Average);
            _weights += reweight;
        }
    }

    /// <summary>Null when something below has not reported: Ceph shows such a bucket as empty.</summary>
    private OsdSpace? SpaceOf(int id, int depth)
    {
        if (id >= 0)
        {
            return !OsdMap.IsIn(id) || !IsWanted(id)
                ? default(OsdSpace)
                : _map.Osds.TryGetValue(id, out var stat) ? OsdSpace.Of(stat) : null;
        }

        var sum = default(OsdSpace);
        foreach (var item in depth < DepthLimit ? Crush.BucketOf(id)?.Items ?? [] : [])
        {
            if (SpaceOf(item, depth + 1) is not { } part)
            {
                return null;
            }

            sum += part;
        }

        return sum;
    }
}
