using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>
/// Edits a CRUSH map as ceph-mon does: the same commands produce the same map, including the IDs of new buckets. An invalid edit
/// throws <see cref="CommandException"/> and may leave the editor half changed, so the caller must then discard it.
/// </summary>
internal sealed class CrushEditor
{
    private const int FirstBuckets = 8;
    private const uint UnitWeight = 0x10000;
    private const double WeightLimit = 0x8000;

    private readonly CrushMap _map;
    private readonly List<EditedBucket?> _buckets;
    private readonly SortedDictionary<int, string> _itemNames;
    private readonly HashSet<int> _reweighted = [];

    public CrushEditor(CrushMap map)
    {
        _map = map;
        _buckets = [.. map.Buckets.Select(static bucket => bucket is null ? null : new EditedBucket(bucket))];
        _itemNames = Sorted(map.ItemNames);
        Rules = new CrushRuleEditor(this, map);
        Classes = new CrushClassEditor(this, map, _buckets, _itemNames);
    }

    public CrushRuleEditor Rules { get; }

    public CrushClassEditor Classes { get; }

    /// <summary>Returns the edited map.</summary>
    /// <param name="updatesWeightSets">Ceph's osd_crush_update_weight_set.</param>
    public CrushMap Build(bool updatesWeightSets = true)
    {
        if (Classes.AreShadowsStale)
        {
            Classes.RebuildShadows();
        }

        var tree = _map with { Buckets = [.. _buckets.Select(static bucket => bucket?.Build())], ItemNames = _itemNames };
        return WeightSets.Follow(_map, Rules.Into(Classes.Into(tree)).CountDevices(), _reweighted, updatesWeightSets);
    }

    public bool Exists(string name) => FindItem(name) is not null;

    /// <summary>Returns the ID of a device or bucket, or null if the name is unknown.</summary>
    public int? FindItem(string name)
    {
        foreach (var (id, known) in _itemNames)
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }

    public int? FindType(string name)
    {
        foreach (var (id, known) in _map.TypeNames)
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }

    /// <summary>Converts a weight to CRUSH's 16.16 fixed-point format.</summary>
    public static uint ToWeight(double weight) => weight switch
    {
        < 0 => throw new CommandException(Errno.Invalid, "a weight cannot be negative"),
        >= WeightLimit => throw EditedBucket.WeightOverflow(),
        _ => (uint)(int)((float)weight * UnitWeight),
    };

    /// <summary>Adds an empty bucket without a parent, and returns its ID.</summary>
    public int AddBucket(string name, int type)
    {
        RequireName(name);
        var id = -1;
        while (BucketOf(id) is not null)
        {
            id--;
        }

        Place(new EditedBucket(id, (ushort)type));
        _itemNames[id] = name;
        Classes.RebuildShadows();
        return id;
    }

    /// <summary>
    /// Ensures that an item is at <paramref name="location"/> (bucket names by type), and creates the missing buckets. An item
    /// that is elsewhere is moved and keeps its weight. Returns false if the item was already there.
    /// </summary>
    public bool CreateOrMove(int item, uint weight, string name, IReadOnlyDictionary<string, string> location)
    {
        if (IsAt(item, location))
        {
            return false;
        }

        if (WeightOf(item) is { } old)
        {
            weight = old;
            Unlink(item);
        }

        Insert(item, weight, name, location);
        return true;
    }

    /// <summary>
    /// Like <see cref="CreateOrMove"/>, but also sets the weight of an existing item. Returns false if nothing changed.
    /// </summary>
    public bool Update(int item, uint weight, string name, IReadOnlyDictionary<string, string> location)
    {
        if (IsAt(item, location))
        {
            if (WeightOf(item) == weight && _itemNames.GetValueOrDefault(item) == name)
            {
                return false;
            }

            _reweighted.Add(item);
            SetWeightAt(item, weight, location);
            _itemNames[item] = name;
            Classes.RebuildShadows();
            return true;
        }

        Unlink(item);
        Insert(item, weight, name, location);
        return true;
    }

    /// <summary>Moves a device, or a bucket with its subtree, to a location.</summary>
    public void Move(string name, IReadOnlyDictionary<string, string> location)
    {
        var id = FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item {name} does not exist");
        var weight = id < 0 ? BucketOf(id)!.Weight : WeightOf(id) ?? 0;
        Unlink(id);
        Insert(id, weight, name, location);
    }

    /// <summary>Adds an item at a location, and keeps its existing links.</summary>
    public void Link(string name, IReadOnlyDictionary<string, string> location)
    {
        var id = FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item {name} does not exist");
        Insert(id, id < 0 ? BucketOf(id)!.Weight : WeightOf(id) ?? 0, name, location);
    }

    /// <summary>Removes an item from the map. A bucket must be empty.</summary>
    public void Remove(int item)
    {
        if (BucketOf(item) is { Items.Count: > 0 })
        {
            throw new CommandException(39, $"(39) Directory not empty");
        }

        Unlink(item);
        if (item < 0)
        {
            _buckets[-1 - item] = null;
        }

        _itemNames.Remove(item);
        Classes.Forget(item);
        Classes.RebuildShadows();
    }

    /// <summary>Removes an item from all its parent buckets. The item stays in the map.</summary>
    public void Unlink(int item)
    {
        foreach (var bucket in Parents(item).ToList())
        {
            Check(bucket);
            bucket.RemoveAt(bucket.Items.IndexOf(item));
            Propagate(bucket);
        }
    }

    /// <summary>Unlinks an item from its parents at or below an ancestor, or from all parents. The item stays in the map.</summary>
    /// <returns>False if the item had no such parent.</returns>
    public bool Detach(int item, int? ancestor)
    {
        var parents = Parents(item).Where(bucket => ancestor is not { } above || IsBelow(bucket.Id, above)).ToList();
        foreach (var bucket in parents)
        {
            Check(bucket);
            bucket.RemoveAt(bucket.Items.IndexOf(item));
            Propagate(bucket);
        }

        Classes.RebuildShadows();
        return parents.Count > 0;
    }

    /// <summary>Sets an item's weight in all its parent buckets.</summary>
    public void Reweight(int item, uint weight)
    {
        _reweighted.Add(item);
        foreach (var bucket in Parents(item).ToList())
        {
            SetWeight(bucket, item, weight);
        }

        Classes.RebuildShadows();
    }

    /// <summary>Sets the weight of every device below a bucket.</summary>
    public void ReweightSubtree(int bucketId, uint weight)
    {
        var devices = DevicesBelow(bucketId).ToHashSet();
        _reweighted.UnionWith(devices);
        foreach (var bucket in _buckets.OfType<EditedBucket>().Where(bucket => !Classes.IsShadow(bucket.Id)))
        {
            if (!bucket.Items.Any(devices.Contains))
            {
                continue;
            }

            Check(bucket);
            for (var at = 0; at < bucket.Items.Count; at++)
            {
                bucket.Weights[at] = devices.Contains(bucket.Items[at]) ? weight : bucket.Weights[at];
            }

            Propagate(bucket);
        }

        Classes.RebuildShadows();
    }

    public void RenameBucket(int id, string name)
    {
        RequireName(name);
        _itemNames[id] = name;
        Classes.RebuildShadows();
    }

    /// <summary>
    /// Swaps the contents and names of two buckets. The IDs stay at their positions in the tree. CRUSH hashes those IDs, so the
    /// swap itself moves no data between other buckets.
    /// </summary>
    public void Swap(int first, int second)
    {
        if (BucketOf(first) is not { IsFixed: false } one || BucketOf(second) is not { IsFixed: false } other
            || IsBelow(first, second) || IsBelow(second, first))
        {
            throw new CommandException(Errno.Invalid, "both buckets must be straw2, and neither may contain the other");
        }

        Place(new EditedBucket(other.Build() with { Id = first, Type = one.Type }));
        Place(new EditedBucket(one.Build() with { Id = second, Type = other.Type }));
        (_itemNames[first], _itemNames[second]) = (_itemNames[second], _itemNames[first]);
        Propagate(BucketOf(first)!);
        Propagate(BucketOf(second)!);
        Classes.RebuildShadows();
    }

    /// <summary>Recomputes each bucket's weight from its items, which may be necessary after a map was edited by hand.</summary>
    public void RecomputeWeights()
    {
        _buckets.OfType<EditedBucket>().ToList().ForEach(Propagate);
        Classes.RebuildShadows();
    }

    /// <summary>Returns the distinct devices at or below an item.</summary>
    public IReadOnlyList<int> DevicesBelow(int item)
    {
        if (item >= 0)
        {
            return [item];
        }

        return [.. (BucketOf(item)?.Items ?? []).SelectMany(DevicesBelow).Distinct()];
    }

    // A name with other characters could be mistaken for a shadow bucket (host~ssd), or crushtool could not compile it.
    private static void RequireName(string name)
    {
        if (name.Length == 0 || name.Any(static letter => !char.IsAsciiLetterOrDigit(letter) && letter is not ('-' or '_' or '.')))
        {
            throw new CommandException(Errno.Invalid, $"'{name}' is not a valid bucket name: use only letters, digits, '-', '_' and '.'");
        }
    }

    public void Insert(int item, uint weight, string name, IReadOnlyDictionary<string, string> location)
    {
        foreach (var place in location.Values)
        {
            RequireName(place);
        }

        _itemNames[item] = name;
        var current = item;
        foreach (var (type, typeName) in _map.TypeNames)
        {
            if (type == 0 || !location.TryGetValue(typeName, out var place))
            {
                continue;
            }

            if (FindItem(place) is not { } id)
            {
                id = -1;
                while (BucketOf(id) is not null)
                {
                    id--;
                }

                var created = new EditedBucket(id, (ushort)type);
                created.Add(current, 0);
                Place(created);
                _itemNames[id] = place;
                current = id;
                continue;
            }

            var bucket = BucketOf(id) ?? throw new CommandException(Errno.Invalid, $"{place} is not a bucket");
            if (bucket.Type != type)
            {
                throw new CommandException(
                    Errno.Invalid, $"{place} is of type {_map.TypeNames.GetValueOrDefault(bucket.Type)}, not {typeName}");
            }

            Check(bucket);
            if (current < 0 && IsBelow(id, current))
            {
                throw new CommandException(40, $"(40) Too many levels of symbolic links");
            }

            Refuse.If(item >= 0 && IsBelow(item, id), Errno.Invalid, $"{name} is already below {place}; use 'osd crush set' to move it");
            if (!bucket.Items.Contains(current))
            {
                bucket.Add(current, 0);
            }

            break;
        }

        SetWeightAt(item, weight, location);
        Classes.RebuildShadows();
    }

    private void SetWeightAt(int item, uint weight, IReadOnlyDictionary<string, string> location)
    {
        foreach (var place in location.Values)
        {
            if (FindItem(place) is { } id && BucketOf(id) is { } bucket && bucket.Items.Contains(item))
            {
                SetWeight(bucket, item, weight);
            }
        }
    }

    private void SetWeight(EditedBucket bucket, int item, uint weight)
    {
        Check(bucket);
        bucket.Weights[bucket.Items.IndexOf(item)] = weight;
        Propagate(bucket);
    }

    // A parent lists each child bucket with that bucket's total weight, so a change must be carried up to the roots.
    private void Propagate(EditedBucket bucket)
    {
        foreach (var parent in Parents(bucket.Id).ToList())
        {
            SetWeight(parent, bucket.Id, bucket.Weight);
        }
    }

    /// <summary>Whether the item is a direct child of the bucket with the lowest type in the location.</summary>
    public bool IsAt(int item, IReadOnlyDictionary<string, string> location)
    {
        foreach (var (type, typeName) in _map.TypeNames)
        {
            if (type != 0 && location.TryGetValue(typeName, out var place))
            {
                return FindItem(place) is { } id && BucketOf(id) is { } bucket && bucket.Items.Contains(item);
            }
        }

        return false;
    }

    private bool IsBelow(int item, int bucketId) =>
        item == bucketId || (BucketOf(bucketId)?.Items.Any(below => IsBelow(item, below)) ?? false);

    public uint? WeightOf(int item) =>
        Parents(item).Select(bucket => (uint?)bucket.Weights[bucket.Items.IndexOf(item)]).FirstOrDefault();

    // Shadow buckets are rebuilt after every change and never edited directly.
    private IEnumerable<EditedBucket> Parents(int item) =>
        _buckets.OfType<EditedBucket>().Where(bucket => bucket.Items.Contains(item) && !Classes.IsShadow(bucket.Id));

    public EditedBucket? BucketOf(int id) => id < 0 && -1 - id < _buckets.Count ? _buckets[-1 - id] : null;

    public void Place(EditedBucket bucket)
    {
        var slot = -1 - bucket.Id;
        while (slot >= _buckets.Count)
        {
            // Grow the bucket array as Ceph does, because its length is part of the encoded map.
            _buckets.AddRange(Enumerable.Repeat<EditedBucket?>(null, Math.Max(FirstBuckets - _buckets.Count, _buckets.Count)));
        }

        _buckets[slot] = bucket;
    }

    private static void Check(EditedBucket bucket)
    {
        if (bucket.IsFixed)
        {
            throw new CommandException(
                Errno.NotSupported, $"bucket {bucket.Id} is not a straw2 bucket; only straw2 buckets can be changed");
        }
    }

    public static SortedDictionary<int, T> Sorted<T>(IReadOnlyDictionary<int, T> map) =>
        new(map as IDictionary<int, T> ?? map.ToDictionary());
}
