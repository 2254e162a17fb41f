using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>
/// Changes a CRUSH map as Ceph's monitors do: the same commands give the same map, ids of new buckets included. What an operator may not do
/// throws <see cref="CommandException"/>; the editor is thrown away then.
/// </summary>
internal sealed class CrushEditor
{
    private const int FirstBuckets = 8;
    private const uint UnitWeight = 0x10000;
    private const double HeaviestItem = 0x8000;

    private readonly CrushMap _map;
    private readonly List<EditedBucket?> _buckets;
    private readonly SortedDictionary<int, string> _itemNames;
    private readonly HashSet<int> _weighed = [];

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

    /// <summary>The changed map.</summary>
    /// <param name="updatesWeightSets">Ceph's osd_crush_update_weight_set.</param>
    public CrushMap Build(bool updatesWeightSets = true)
    {
        if (Classes.AreShadowsStale)
        {
            Classes.RebuildShadows();
        }

        var tree = _map with { Buckets = [.. _buckets.Select(static bucket => bucket?.Build())], ItemNames = _itemNames };
        return WeightSets.Follow(_map, Rules.Into(Classes.Into(tree)).CountDevices(), _weighed, updatesWeightSets);
    }

    public bool Exists(string name) => FindItem(name) is not null;

    /// <summary>A device's or bucket's id; null for an unknown name.</summary>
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

    /// <summary>A 16.16 weight.</summary>
    public static uint ToWeight(double weight) => weight switch
    {
        < 0 => throw new CommandException(Errno.Invalid, "a weight cannot be negative"),
        >= HeaviestItem => throw EditedBucket.TooHeavy(),
        _ => (uint)(int)((float)weight * UnitWeight),
    };

    /// <summary>Puts an empty bucket into the map, under nothing.</summary>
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
    /// Sees to it that an item is where <paramref name="location"/> (type to name) says, with the buckets on the way. An item that was
    /// elsewhere moves and keeps its weight. False when it was there already.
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

    /// <summary>As <see cref="CreateOrMove"/>, and gives it this weight wherever it was. False when nothing changed.</summary>
    public bool Update(int item, uint weight, string name, IReadOnlyDictionary<string, string> location)
    {
        if (IsAt(item, location))
        {
            if (WeightOf(item) == weight && _itemNames.GetValueOrDefault(item) == name)
            {
                return false;
            }

            _weighed.Add(item);
            SetWeightAt(item, weight, location);
            _itemNames[item] = name;
            Classes.RebuildShadows();
            return true;
        }

        Unlink(item);
        Insert(item, weight, name, location);
        return true;
    }

    /// <summary>Moves a bucket with all that is in it.</summary>
    public void Move(string name, IReadOnlyDictionary<string, string> location)
    {
        var id = FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item {name} does not exist");
        var weight = id < 0 ? BucketOf(id)!.Weight : WeightOf(id) ?? 0;
        Unlink(id);
        Insert(id, weight, name, location);
    }

    /// <summary>Puts a bucket at one more place.</summary>
    public void Link(string name, IReadOnlyDictionary<string, string> location)
    {
        var id = FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item {name} does not exist");
        Insert(id, id < 0 ? BucketOf(id)!.Weight : WeightOf(id) ?? 0, name, location);
    }

    /// <summary>Takes an item out of the map. A bucket must be empty.</summary>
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

    /// <summary>Takes an item out of the buckets that hold it; it stays in the map.</summary>
    public void Unlink(int item)
    {
        foreach (var bucket in Holders(item).ToList())
        {
            Check(bucket);
            bucket.RemoveAt(bucket.Items.IndexOf(item));
            Propagate(bucket);
        }
    }

    /// <summary>Takes an item out of one ancestor, or out of all; it stays in the map.</summary>
    /// <returns>False when it was not there.</returns>
    public bool Detach(int item, int? ancestor)
    {
        var holders = Holders(item).Where(bucket => ancestor is not { } above || IsBelow(bucket.Id, above)).ToList();
        foreach (var bucket in holders)
        {
            Check(bucket);
            bucket.RemoveAt(bucket.Items.IndexOf(item));
            Propagate(bucket);
        }

        Classes.RebuildShadows();
        return holders.Count > 0;
    }

    /// <summary>Gives an item this weight wherever it is.</summary>
    public void Reweight(int item, uint weight)
    {
        _weighed.Add(item);
        foreach (var bucket in Holders(item).ToList())
        {
            SetWeight(bucket, item, weight);
        }

        Classes.RebuildShadows();
    }

    /// <summary>Gives all devices below a bucket this weight.</summary>
    public void ReweightSubtree(int bucketId, uint weight)
    {
        var devices = DevicesBelow(bucketId).ToHashSet();
        _weighed.UnionWith(devices);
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

    /// <summary>Each takes the other's place and number, by which data is placed: none moves between other buckets.</summary>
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

    /// <summary>For a map that was edited by hand.</summary>
    public void SumAll()
    {
        _buckets.OfType<EditedBucket>().ToList().ForEach(Propagate);
        Classes.RebuildShadows();
    }

    /// <summary>Devices at or below an item, each once.</summary>
    public IReadOnlyList<int> DevicesBelow(int item)
    {
        if (item >= 0)
        {
            return [item];
        }

        return [.. (BucketOf(item)?.Items ?? []).SelectMany(DevicesBelow).Distinct()];
    }

    // Others would be taken for a class's shadow (host~ssd), or not be read again by crushtool.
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

    // A bucket's weight is its weight in whatever holds it.
    private void Propagate(EditedBucket bucket)
    {
        foreach (var holder in Holders(bucket.Id).ToList())
        {
            SetWeight(holder, bucket.Id, bucket.Weight);
        }
    }

    /// <summary>Whether the nearest bucket that a location names holds the item.</summary>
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
        Holders(item).Select(bucket => (uint?)bucket.Weights[bucket.Items.IndexOf(item)]).FirstOrDefault();

    // Shadow buckets are rebuilt after every change and never edited directly.
    private IEnumerable<EditedBucket> Holders(int item) =>
        _buckets.OfType<EditedBucket>().Where(bucket => bucket.Items.Contains(item) && !Classes.IsShadow(bucket.Id));

    public EditedBucket? BucketOf(int id) => id < 0 && -1 - id < _buckets.Count ? _buckets[-1 - id] : null;

    public void Place(EditedBucket bucket)
    {
        var slot = -1 - bucket.Id;
        while (slot >= _buckets.Count)
        {
            // The slots grow as in Ceph, so that the map is the same to the byte.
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
