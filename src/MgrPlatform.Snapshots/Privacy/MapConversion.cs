namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Copies dictionaries in the order that Ceph's encodings have.</summary>
internal static class MapConversion
{
    /// <summary>Keeps the order of the keys.</summary>
    public static OrderedDictionary<TKey, TValue> ConvertValues<TKey, TValue>(
        this IReadOnlyDictionary<TKey, TValue> map, Func<TValue, TValue> value)
        where TKey : notnull =>
        map.ConvertValues((_, old) => value(old));

    /// <summary>Keeps the order of the keys.</summary>
    public static OrderedDictionary<TKey, TValue> ConvertValues<TKey, TValue>(
        this IReadOnlyDictionary<TKey, TValue> map, Func<TKey, TValue, TValue> value)
        where TKey : notnull =>
        new(map.Select(pair => KeyValuePair.Create(pair.Key, value(pair.Key, pair.Value))));

    /// <summary>Sorts by the new keys.</summary>
    public static OrderedDictionary<string, TValue> Convert<TValue>(
        this IReadOnlyDictionary<string, TValue> map, Func<string, string> key, Func<TValue, TValue> value)
    {
        var converted = map.Select(pair => KeyValuePair.Create(key(pair.Key), value(pair.Value)));
        return new(converted.OrderBy(static pair => pair.Key, StringComparer.Ordinal));
    }
}
