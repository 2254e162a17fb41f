using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>The devices to which a rule may give data, and by which buckets it keeps copies apart. Pure.</summary>
internal sealed class CrushReach
{
    private readonly CrushMap _map;
    private readonly CrushRule _rule;

    // By root, then by device the buckets on the way to it, and what it weighs there.
    private readonly SortedDictionary<int, SortedDictionary<int, (CrushBucket[] Path, uint Weight)>> _roots = [];

    public CrushReach(CrushMap map, CrushRule rule)
    {
        _map = map;
        _rule = rule;
        foreach (var root in rule.Steps.Where(static step => step.Operation == CrushOperation.Take).Select(static step => step.First))
        {
            if (!_roots.ContainsKey(root))
            {
                _roots[root] = [];
                Descend(_roots[root], root, [], 0x10000);
            }
        }
    }

    /// <summary>Whether the rule can give data to any device at all.</summary>
    public bool IsEmpty => _roots.Values.All(static devices => devices.Values.All(static device => device.Weight == 0));

    /// <summary>Why a pool's rule would not place a group on these devices, as the end of a sentence; null when it could.</summary>
    public string? FindFault(IReadOnlyList<int> devices, int size)
    {
        foreach (var device in devices)
        {
            if (!_roots.Values.Any(root => root.TryGetValue(device, out var known) && known.Weight > 0))
            {
                return $"osd.{device} is outside the root of the pool's CRUSH rule, or has weight 0 there";
            }
        }

        foreach (var step in _rule.Steps.Where(static step => step.Second > 0))
        {
            var buckets = devices.Select(device => (Device: device, Bucket: BucketOf(device, step.Second)))
                .Where(static pair => pair.Bucket is not null)
                .GroupBy(static pair => pair.Bucket!.Value, static pair => pair.Device)
                .ToList();
            switch (step.Operation)
            {
                case CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent
                    when buckets.Find(static bucket => bucket.Count() > 1) is { } shared:
                    return $"{string.Join(" and ", shared.Select(static osd => $"osd.{osd}"))} are both in "
                        + $"{_map.TypeNames.GetValueOrDefault(step.Second)} {_map.ItemNames.GetValueOrDefault(shared.Key)}";
                case CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent
                    when buckets.Count > (step.First > 0 ? step.First : step.First + size):
                    return $"they are in {buckets.Count} buckets of type {_map.TypeNames.GetValueOrDefault(step.Second)}, more than the "
                        + "pool's CRUSH rule chooses";
            }
        }

        return null;
    }

    private int? BucketOf(int device, int type) => _roots.Values
        .Select(root => root.TryGetValue(device, out var known) ? Array.Find(known.Path, bucket => bucket.Type == type) : null)
        .FirstOrDefault(static bucket => bucket is not null)?.Id;

    private void Descend(SortedDictionary<int, (CrushBucket[] Path, uint Weight)> devices, int item, CrushBucket[] path, uint weight)
    {
        if (item >= 0)
        {
            devices[item] = (path, Math.Max(weight, devices.GetValueOrDefault(item).Weight));
        }
        else if (_map.BucketOf(item) is { } bucket)
        {
            for (var i = 0; i < bucket.Items.Count; i++)
            {
                Descend(devices, bucket.Items[i], [.. path, bucket], bucket.ItemWeight(i));
            }
        }
    }
}
