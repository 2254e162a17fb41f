using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>Looks up items and their locations in a CRUSH map. Parents and ancestors never include shadow buckets.</summary>
internal static class CrushLocations
{
    /// <summary>Returns an item's parent bucket, or null for a root or an unlinked item.</summary>
    public static CrushBucket? ParentOf(this CrushMap map, int item) => CrushIndex.Of(map).ParentOf(item);

    /// <summary>Returns an item's ancestors, starting with its parent.</summary>
    public static IEnumerable<CrushBucket> AncestorsOf(this CrushMap map, int item) => CrushIndex.Of(map).AncestorsOf(item);

    /// <summary>Returns the names of an item's ancestors by type name, sorted by type name.</summary>
    public static SortedDictionary<string, string> LocationOf(this CrushMap map, int item)
    {
        var location = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var bucket in map.AncestorsOf(item))
        {
            location[map.TypeNames.GetValueOrDefault(bucket.Type, "")] = map.ItemNames.GetValueOrDefault(bucket.Id, "");
        }

        return location;
    }

    /// <summary>Whether the item is a direct child of the bucket with the lowest type in the location (bucket names by type).</summary>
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

    /// <summary>Returns the distinct devices below an item.</summary>
    public static IReadOnlyList<int> DevicesBelow(this CrushMap map, int item) => [.. CrushIndex.Of(map).DevicesBelow(item)];

    public static int? FindItem(this CrushMap map, string name) => Find(map.ItemNames, name);

    public static int? FindRule(this CrushMap map, string name) => Find(map.RuleNames, name);

    public static int? FindType(this CrushMap map, string name) => Find(map.TypeNames, name);

    public static int? FindClass(this CrushMap map, string name) => Find(map.ClassNames, name);

    /// <summary>Returns a device's class, or null if it has none.</summary>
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
