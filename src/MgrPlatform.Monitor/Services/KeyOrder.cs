namespace MgrPlatform.Monitor.Services;

/// <summary>The order in which Ceph stores and prints a map of strings.</summary>
internal static class KeyOrder
{
    /// <summary>Returns the map sorted by key. Most maps are already sorted, and those are not copied.</summary>
    public static IReadOnlyDictionary<string, string> SortedByKey(this IReadOnlyDictionary<string, string> map)
    {
        string? previous = null;
        foreach (var (key, _) in map)
        {
            if (string.CompareOrdinal(previous, key) > 0)
            {
                return new SortedDictionary<string, string>(map.ToDictionary(), StringComparer.Ordinal);
            }

            previous = key;
        }

        return map;
    }
}
