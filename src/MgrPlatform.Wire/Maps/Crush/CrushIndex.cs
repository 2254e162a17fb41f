using System.Globalization;
using System.Runtime.CompilerServices;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>
/// Look-ups in the trees of a CRUSH map, and the walk from which <c>osd tree</c>, <c>osd crush tree</c> and <c>osd df</c> are printed.
/// Immutable, and built once per <see cref="CrushMap"/> instance. Every walk ends, even if the buckets form a loop.
/// </summary>
public sealed class CrushIndex
{
    private const char ShadowMark = '~';
    private const int MaxDepth = 64;
    private static readonly ConditionalWeakTable<CrushMap, CrushIndex> Cache = [];

    private readonly Dictionary<int, (CrushBucket Bucket, int Position)> _parents = [];
    private readonly Dictionary<(long Set, uint Slot), CrushChooseArg> _chooseArgs = [];

    private CrushIndex(CrushMap map)
    {
        Map = map;
        foreach (var bucket in map.Buckets.OfType<CrushBucket>().Where(bucket => !IsShadow(bucket.Id)))
        {
            for (var position = 0; position < bucket.Items.Count; position++)
            {
                _parents.TryAdd(bucket.Items[position], (bucket, position));
            }
        }

        foreach (var (set, args) in map.ChooseArgs)
        {
            foreach (var arg in args)
            {
                _chooseArgs[(set, arg.BucketIndex)] = arg;
            }
        }
    }

    public CrushMap Map { get; }

    /// <param name="map">Null counts as an empty map.</param>
    public static CrushIndex Of(CrushMap? map) => Cache.GetValue(map ?? new CrushMap(), static map => new CrushIndex(map));

    public CrushBucket? BucketOf(int id) => Map.BucketOf(id);

    public string NameOf(int id) => Map.ItemNames.GetValueOrDefault(id, "");

    /// <summary>The name of an item's type, such as <c>host</c> or <c>osd</c>.</summary>
    public string TypeOf(int id) => Map.TypeNames.GetValueOrDefault(BucketOf(id)?.Type ?? 0, "");

    /// <summary>The device class of a device or a shadow bucket; null when it has none.</summary>
    public string? ClassOf(int id) => Map.ItemClasses.TryGetValue(id, out var number) ? Map.ClassNames.GetValueOrDefault(number) : null;

    /// <summary>The id of the bucket or device with this name.</summary>
    public int? Find(string name)
    {
        foreach (var (id, known) in Map.ItemNames)
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }

    /// <summary>The first bucket that holds an item, ignoring the shadow trees of device classes.</summary>
    public CrushBucket? ParentOf(int id) => _parents.TryGetValue(id, out var parent) ? parent.Bucket : null;

    /// <summary>An item's weight in <see cref="ParentOf"/>, in units of 1/65536; 0 when it has no parent.</summary>
    public uint WeightOf(int id) => _parents.TryGetValue(id, out var parent) ? parent.Bucket.ItemWeight(parent.Position) : 0;

    /// <summary>The buckets above an item, the nearest first.</summary>
    public IEnumerable<CrushBucket> AncestorsOf(int id)
    {
        var depth = 0;
        for (var parent = ParentOf(id); parent is not null && depth++ < MaxDepth; parent = ParentOf(parent.Id))
        {
            yield return parent;
        }
    }

    /// <summary>The buckets that no other bucket holds, ordered by id.</summary>
    public IReadOnlyList<CrushBucket> Roots(bool withShadows = false)
    {
        var buckets = Map.Buckets.OfType<CrushBucket>().Where(bucket => withShadows || !IsShadow(bucket.Id)).ToList();
        var held = buckets.SelectMany(static bucket => bucket.Items).Where(static item => item < 0).ToHashSet();
        return [.. buckets.Where(bucket => !held.Contains(bucket.Id)).OrderBy(static bucket => bucket.Id)];
    }

    /// <summary>The buckets and devices below an item, at any depth.</summary>
    public HashSet<int> Below(int id)
    {
        var found = new HashSet<int>();
        var queue = new Queue<int>([id]);
        while (queue.TryDequeue(out var next))
        {
            foreach (var item in BucketOf(next)?.Items ?? [])
            {
                if (found.Add(item) && item < 0)
                {
                    queue.Enqueue(item);
                }
            }
        }

        return found;
    }

    /// <summary>The devices below an item, or the item itself if it is a device.</summary>
    public IEnumerable<int> DevicesBelow(int id) => Below(id).Append(id).Where(static item => item >= 0);

    /// <summary>The tree of a bucket in the order in which Ceph prints it: depth first, devices by class and id, buckets by name.</summary>
    public IReadOnlyList<CrushTreeNode> Walk(CrushBucket top)
    {
        List<CrushTreeNode> nodes = [];
        Visit(top.Id, top.Weight, [], nodes);
        return nodes;
    }

    /// <summary>A node's weights in a weight set, by position; none if the set does not cover the node's parent.</summary>
    public uint[] WeightsOf(CrushTreeNode node, long set)
    {
        if (node.Parent is not { } parent || !_chooseArgs.TryGetValue((set, (uint)(-1 - parent.Id)), out var arg))
        {
            return [];
        }

        var position = parent.Items.TakeWhile(item => item != node.Id).Count();
        return [.. arg.WeightSets.Select(weights => weights.ElementAtOrDefault(position))];
    }

    private void Visit(int id, uint weight, List<CrushBucket> path, List<CrushTreeNode> nodes)
    {
        var parent = path.Count > 0 ? path[^1] : null;
        if (id >= 0)
        {
            nodes.Add(new CrushTreeNode(id, path.Count, weight, parent, []));
            return;
        }

        if (BucketOf(id) is not { } bucket || path.Count > MaxDepth || path.Exists(above => above.Id == id))
        {
            return;
        }

        var positions = Enumerable.Range(0, bucket.Items.Count).OrderBy(at => SortKey(bucket.Items[at]), StringComparer.Ordinal).ToList();
        nodes.Add(new CrushTreeNode(id, path.Count, weight, parent, [.. positions.Select(at => bucket.Items[at]).Reverse()]));
        path.Add(bucket);
        foreach (var at in positions)
        {
            Visit(bucket.Items[at], bucket.ItemWeight(at), path, nodes);
        }

        path.RemoveAt(path.Count - 1);
    }

    private string SortKey(int id) =>
        id >= 0 ? string.Create(CultureInfo.InvariantCulture, $"{ClassOf(id)}_osd.{id:D8}") : $"_{NameOf(id)}";

    private bool IsShadow(int id) => NameOf(id).Contains(ShadowMark, StringComparison.Ordinal);
}
