using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>The devices that a rule can select, and their failure domains. Immutable.</summary>
public sealed class CrushReach
{
    private static readonly ConditionalWeakTable<CrushMap, ConcurrentDictionary<int, CrushReach>> Cache = [];

    private readonly CrushMap _map;
    private readonly CrushStep[] _steps;
    private readonly HashSet<int> _weighted = [];
    private readonly List<Take> _takes = [];

    // By device, the buckets on the way to it from each of the rule's roots.
    private readonly Dictionary<int, CrushBucket[]> _paths = [];

    private CrushReach(CrushMap map, CrushRule rule)
    {
        _map = map;
        _steps = [.. rule.Steps.Where(static step => step.Second > 0)];
        var roots = rule.Steps.Where(static step => step.Operation == CrushOperation.Take).Select(static step => step.First);
        foreach (var root in roots.Distinct().Order())
        {
            Descend(root, [], hasWeight: true);
        }

        Take? open = null;
        foreach (var step in rule.Steps)
        {
            switch (step.Operation)
            {
                case CrushOperation.Take:
                    open = new Take(step.First, [.. CrushIndex.Of(map).DevicesBelow(step.First)], []);
                    break;
                case CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent
                    or CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent or CrushOperation.ChooseMsr:
                    open?.Counts.Add(step.First);
                    break;
                case CrushOperation.Emit when open is not null:
                    _takes.Add(open);
                    open = null;
                    break;
            }
        }
    }

    /// <summary>Built once for each rule of a <see cref="CrushMap"/> instance. The rule must exist and lead to no loop.</summary>
    public static CrushReach Of(CrushMap map, int rule) =>
        Cache.GetValue(map, static _ => new()).GetOrAdd(rule, static (rule, map) => new CrushReach(map, map.Rules[rule]!), map);

    /// <summary>Returns why the rule could not map a PG to these devices, as a clause for a message, or null if it could.</summary>
    /// <param name="devices">May contain <see cref="CrushMapper.NoDevice"/>.</param>
    public string? FindFault(ReadOnlySpan<int> devices, int size)
    {
        foreach (var device in devices)
        {
            if (device == CrushMapper.NoDevice)
            {
                return "CRUSH finds no OSD for one of the shards";
            }

            if (!_weighted.Contains(device))
            {
                return $"osd.{device} is outside the root of the pool's CRUSH rule, or has weight 0 there";
            }
        }

        foreach (var step in _steps)
        {
            var (buckets, shared) = CountBuckets(devices, step.Second);
            switch (step.Operation)
            {
                case CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent when shared is not null:
                    return DescribeShared(devices.ToArray(), shared);
                case CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent
                    when buckets > (step.First > 0 ? step.First : step.First + size):
                    return $"they are in {buckets} buckets of type {_map.TypeNames.GetValueOrDefault(step.Second)}, more than the "
                        + "pool's CRUSH rule chooses";
            }
        }

        return _takes.Count > 1 ? FindWrongTake(devices, size) : null;
    }

    /// <summary>Each take fills its own positions, such as one on SSDs and the others on HDDs.</summary>
    private string? FindWrongTake(ReadOnlySpan<int> devices, int size)
    {
        foreach (var take in _takes)
        {
            var count = Math.Min(1, devices.Length);
            foreach (var wanted in take.Counts)
            {
                count = Math.Min(count * Math.Clamp(wanted > 0 ? wanted : wanted + size, 0, size), devices.Length);
            }

            foreach (var device in devices[..count])
            {
                if (!take.Devices.Contains(device))
                {
                    return $"osd.{device} is not in {_map.ItemNames.GetValueOrDefault(take.Root)}, which the rule takes for its position";
                }
            }

            devices = devices[count..];
        }

        return null;
    }

    /// <summary>Counts the buckets of a type that hold the devices, and finds the first bucket that holds several of them.</summary>
    private (int Count, CrushBucket? Shared) CountBuckets(ReadOnlySpan<int> devices, int type)
    {
        var count = 0;
        CrushBucket? shared = null;
        for (var at = 0; at < devices.Length; at++)
        {
            if (BucketOf(devices[at], type) is not { } bucket)
            {
                continue;
            }

            if (HoldsAny(bucket, devices[(at + 1)..]))
            {
                shared ??= bucket;
            }
            else
            {
                count++;
            }
        }

        return (count, shared);
    }

    private bool HoldsAny(CrushBucket bucket, ReadOnlySpan<int> devices)
    {
        foreach (var device in devices)
        {
            if (BucketOf(device, bucket.Type)?.Id == bucket.Id)
            {
                return true;
            }
        }

        return false;
    }

    private string DescribeShared(int[] devices, CrushBucket bucket)
    {
        var osds = devices.Where(device => HoldsAny(bucket, [device])).Select(static osd => $"osd.{osd}");
        return $"{string.Join(" and ", osds)} are both in "
            + $"{_map.TypeNames.GetValueOrDefault(bucket.Type)} {_map.ItemNames.GetValueOrDefault(bucket.Id)}";
    }

    private CrushBucket? BucketOf(int device, int type)
    {
        foreach (var bucket in _paths.GetValueOrDefault(device, []))
        {
            if (bucket.Type == type)
            {
                return bucket;
            }
        }

        return null;
    }

    private void Descend(int item, CrushBucket[] path, bool hasWeight)
    {
        if (item >= 0)
        {
            _paths[item] = _paths.TryGetValue(item, out var known) ? [.. known, .. path] : path;
            if (hasWeight)
            {
                _weighted.Add(item);
            }
        }
        else if (_map.BucketOf(item) is { } bucket)
        {
            CrushBucket[] below = [.. path, bucket];
            for (var i = 0; i < bucket.Items.Count; i++)
            {
                Descend(bucket.Items[i], below, bucket.ItemWeight(i) > 0);
            }
        }
    }

    /// <param name="Counts">The number that each of its choose steps asks for.</param>
    private sealed record Take(int Root, HashSet<int> Devices, List<int> Counts);
}
