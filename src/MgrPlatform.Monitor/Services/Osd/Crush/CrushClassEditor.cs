using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>
/// Edits device classes and their shadow trees. A shadow tree is a copy of a tree with only the devices of one class.
/// </summary>
internal sealed class CrushClassEditor(
    CrushEditor tree, CrushMap map, List<EditedBucket?> buckets, SortedDictionary<int, string> itemNames)
{
    private readonly SortedDictionary<int, int> _itemClasses = CrushEditor.Sorted(map.ItemClasses);
    private readonly SortedDictionary<int, string> _classNames = CrushEditor.Sorted(map.ClassNames);
    private SortedDictionary<int, OrderedDictionary<int, int>> _classBuckets = CrushEditor.Sorted(map.ClassBuckets);

    /// <summary>
    /// Whether a device's class has changed since the shadow trees were built. The rebuild is deferred, because one command can
    /// change thousands of devices.
    /// </summary>
    public bool AreShadowsStale { get; private set; }

    public CrushMap Into(CrushMap built) =>
        built with { ItemClasses = _itemClasses, ClassNames = _classNames, ClassBuckets = _classBuckets };

    public bool IsShadow(int bucketId) => _itemClasses.ContainsKey(bucketId);

    public void Forget(int item) => _itemClasses.Remove(item);

    /// <summary>Returns a device's class, or null if it has none.</summary>
    public string? ClassOf(int device) => _itemClasses.TryGetValue(device, out var id) ? _classNames.GetValueOrDefault(id) : null;

    /// <summary>
    /// Sets a device's class. Returns false if the device already has this class, and throws EBUSY if it has another.
    /// </summary>
    public bool SetClass(int device, string name, string className)
    {
        if (ClassOf(device) is { } old)
        {
            if (old == className)
            {
                return false;
            }

            throw new CommandException(
                Errno.Busy,
                $"osd.{device} has already bound to class '{old}', can not reset class to '{className}'; "
                + "use 'ceph osd crush rm-device-class <id>' to remove old class first");
        }

        itemNames.TryAdd(device, name);
        _itemClasses[device] = GetOrAddClass(className);
        AreShadowsStale = true;
        return true;
    }

    /// <summary>Removes a device's class. Returns false if it had none.</summary>
    public bool RemoveClass(int device)
    {
        if (!_itemClasses.Remove(device))
        {
            return false;
        }

        AreShadowsStale = true;
        return true;
    }

    public void Rename(int classId, string name)
    {
        _classNames[classId] = name;
        if (_classBuckets.Values.Any(shadows => shadows.ContainsKey(classId)))
        {
            RebuildShadows();
        }
    }

    /// <summary>Deletes a class. Its devices are left without a class.</summary>
    public void Delete(int classId)
    {
        _itemClasses.Where(pair => pair.Key >= 0 && pair.Value == classId).ToList().ForEach(pair => Forget(pair.Key));
        _classNames.Remove(classId);
        if (_classBuckets.Values.Any(shadows => shadows.ContainsKey(classId)))
        {
            RebuildShadows();
        }
    }

    /// <summary>Whether a rule has a <c>take</c> step for one of this bucket's shadow buckets.</summary>
    public bool IsTaken(int bucketId) => _classBuckets.GetValueOrDefault(bucketId)?.Values.Any(tree.Rules.IsTaken) == true;

    /// <summary>Returns the ID of a bucket's shadow bucket for a class, or null if there is none.</summary>
    public int? ShadowOf(int bucketId, int classId) =>
        _classBuckets.TryGetValue(bucketId, out var shadows) && shadows.TryGetValue(classId, out var shadow) ? shadow : null;

    // Shadow buckets keep their IDs, because rules refer to them.
    public void RebuildShadows()
    {
        AreShadowsStale = false;
        var old = _classBuckets;
        ForgetDeadClasses(old);
        foreach (var id in _itemClasses.Keys.Where(static id => id < 0).ToList())
        {
            if (tree.BucketOf(id) is not null)
            {
                buckets[-1 - id] = null;
            }

            _itemClasses.Remove(id);
            itemNames.Remove(id);
        }

        _classBuckets = [];
        var used = old.Values.SelectMany(static shadows => shadows.Values).ToHashSet();
        var roots = Roots();
        foreach (var classId in _classNames.Keys)
        {
            foreach (var root in roots)
            {
                Shadow(root, classId, old, used);
            }
        }
    }

    public int ShadowForRule(int rootId, string root, string className)
    {
        foreach (var (classId, name) in _classNames)
        {
            if (name == className)
            {
                return ShadowOf(rootId, classId)
                    ?? throw new CommandException(Errno.Invalid, $"root {root} has no devices with class {className}");
            }
        }

        throw new CommandException(Errno.NotFound, $"device class {className} does not exist");
    }

    public int GetOrAddClass(string name)
    {
        foreach (var (id, known) in _classNames)
        {
            if (known == name)
            {
                return id;
            }
        }

        var next = _classNames.Count == 0 ? 0 : _classNames.Keys.Max() + 1;
        _classNames[next] = name;
        return next;
    }

    private int Shadow(int id, int classId, IReadOnlyDictionary<int, OrderedDictionary<int, int>> old, HashSet<int> used)
    {
        if (ShadowOf(id, classId) is { } made)
        {
            return made;
        }

        var original = tree.BucketOf(id)!;
        var items = new List<(int Item, uint Weight)>();
        for (var i = 0; i < original.Items.Count; i++)
        {
            var item = original.Items[i];
            if (item < 0)
            {
                var below = Shadow(item, classId, old, used);
                items.Add((below, tree.BucketOf(below)!.Weight));
            }
            else if (_itemClasses.TryGetValue(item, out var itemClass) && itemClass == classId)
            {
                items.Add((item, original.Weights[i]));
            }
        }

        var shadowId = old.TryGetValue(id, out var shadows) && shadows.TryGetValue(classId, out var kept) ? kept : NextShadowId(used);
        var shadow = new EditedBucket(shadowId, original.Type);
        foreach (var (item, weight) in items)
        {
            shadow.Add(item, weight);
        }

        tree.Place(shadow);
        _itemClasses[shadowId] = classId;
        itemNames[shadowId] = $"{itemNames.GetValueOrDefault(id)}~{_classNames[classId]}";
        if (!_classBuckets.TryGetValue(id, out var own))
        {
            _classBuckets[id] = own = [];
        }

        own[classId] = shadowId;
        return shadowId;
    }

    private int NextShadowId(HashSet<int> used)
    {
        var id = -1;
        while (tree.BucketOf(id) is not null || used.Contains(id))
        {
            id--;
        }

        return id;
    }

    private void ForgetDeadClasses(IReadOnlyDictionary<int, OrderedDictionary<int, int>> shadows)
    {
        foreach (var classId in _classNames.Keys.ToList())
        {
            var isAlive = _itemClasses.Any(pair => pair.Key >= 0 && pair.Value == classId)
                || shadows.Values.Any(byClass => byClass.TryGetValue(classId, out var shadow) && tree.Rules.IsTaken(shadow));
            if (!isAlive)
            {
                _classNames.Remove(classId);
            }
        }
    }

    /// <summary>Returns the buckets that have no parent, except shadow buckets, ordered by ID.</summary>
    private List<int> Roots()
    {
        var held = buckets.OfType<EditedBucket>().SelectMany(static bucket => bucket.Items).ToHashSet();
        return
        [
            .. buckets.OfType<EditedBucket>()
                .Where(bucket => !held.Contains(bucket.Id) && !_itemClasses.ContainsKey(bucket.Id))
                .Select(static bucket => bucket.Id)
                .Order(),
        ];
    }
}
