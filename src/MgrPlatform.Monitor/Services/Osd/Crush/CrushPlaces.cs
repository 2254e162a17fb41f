using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>Where items lie in the trees of a CRUSH map; the shadows of device classes are left out.</summary>
internal static class CrushPlaces
{
    /// <summary>The bucket that holds an item; null for a root, and for what is nowhere.</summary>
    public static CrushBucket? ParentOf(this CrushMap map, int item) => CrushIndex.Of(map).ParentOf(item);

    /// <summary>The buckets above an item, the nearest first.</summary>
    public static IEnumerable<CrushBucket> AncestorsOf(this CrushMap map, int item) => CrushIndex.Of(map).AncestorsOf(item);

    /// <summary>Type names and names of the buckets above an item, in the order of the types' names.</summary>
    public static SortedDictionary<string, string> LocationOf(this CrushMap map, int item)
    {
        var location = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var bucket in map.AncestorsOf(item))
        {
            location[map.TypeNames.GetValueOrDefault(bucket.Type, "")] = map.ItemNames.GetValueOrDefault(bucket.Id, "");
        }

        return location;
    }

    /// <summary>Whether the nearest bucket that a location (type to name) names holds the item.</summary>
    public static bool IsAt(this CrushMap map, int item, IReadOnlyDictionary<string, string> location)
    {
        foreach (var (type, typeName) in map.TypeNames)
        {
            if (type != 0 && location.TryGetValue(typeName, out var place))
            {
                // Searching by name is slow, and only an item that is linked to several buckets needs it.
                return (map.ParentOf(item) is { } parent && map.ItemNames.GetValueOrDefault(parent.Id) == place)
                    || (map.FindItem(place) is { } id && map.BucketOf(id)?.Items.Contains(item) == true);
            }
        }

        return false;
    }

    /// <summary>The devices below an item, each once.</summary>
    public static IReadOnlyList<int> DevicesBelow(this CrushMap map, int item) => [.. CrushIndex.Of(map).DevicesBelow(item)];

    public static int? FindItem(this CrushMap map, string name) => Find(map.ItemNames, name);

    public static int? FindRule(this CrushMap map, string name) => Find(map.RuleNames, name);

    public static int? FindType(this CrushMap map, string name) => Find(map.TypeNames, name);

    public static int? FindClass(this CrushMap map, string name) => Find(map.ClassNames, name);

    /// <summary>Null for a device without one.</summary>
    public static string? ClassOf(this CrushMap map, int device) =>
        map.ItemClasses.TryGetValue(device, out var id) ? map.ClassNames.GetValueOrDefault(id) : null;

    private static int? Find(IReadOnlyDictionary<int, string> names, string name)
    {
        foreach (var (id, known) in names)
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }
}
