using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Pair = System.Collections.Generic.KeyValuePair<string, string>;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>Keys and values at one moment, in ordinal order. Unlike a sorted dictionary, it finds a prefix without a scan.</summary>
[SuppressMessage("Naming", "CA1710", Justification = "Callers need to know that it is immutable.")]
public sealed class KeySnapshot : IReadOnlyDictionary<string, string>
{
    private static readonly Comparer<Pair> ByKey = Comparer<Pair>.Create(static (one, other) => string.CompareOrdinal(one.Key, other.Key));

    private readonly ImmutableSortedSet<Pair> _pairs;

    // Each change gives the owner of its key, such as "mgr/rest/", a new stamp. The entry "" is the stamp of all that never changed.
    private readonly ImmutableDictionary<string, object> _stamps;

    private KeySnapshot(ImmutableSortedSet<Pair> pairs, ImmutableDictionary<string, object> stamps) => (_pairs, _stamps) = (pairs, stamps);

    public static KeySnapshot Empty { get; } = Of([]);

    public int Count => _pairs.Count;

    public bool IsEmpty => _pairs.IsEmpty;

    public IEnumerable<string> Keys => _pairs.Select(static pair => pair.Key);

    public IEnumerable<string> Values => _pairs.Select(static pair => pair.Value);

    public string this[string key] => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"there is no key '{key}'");

    public static KeySnapshot Of(IEnumerable<Pair> pairs) =>
        new(pairs.ToImmutableSortedSet(ByKey), ImmutableDictionary<string, object>.Empty.Add("", new object()));

    public bool ContainsKey(string key) => TryGetValue(key, out _);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string value)
    {
        value = _pairs.TryGetValue(new Pair(key, ""), out var found) ? found.Value : null;
        return value is not null;
    }

    /// <summary>The pairs whose keys begin with a prefix, without that prefix.</summary>
    public IEnumerable<Pair> Below(string prefix)
    {
        for (var index = IndexOf(prefix); index < _pairs.Count; index++)
        {
            var (key, value) = _pairs[index];
            if (!key.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield break;
            }

            yield return new Pair(key[prefix.Length..], value);
        }
    }

    /// <summary>The number of keys that begin with a prefix. It does not enumerate them.</summary>
    public int CountBelow(string prefix) =>
        (prefix.TrimEnd(char.MaxValue) is [.. var start, var last] ? IndexOf(start + (char)(last + 1)) : Count) - IndexOf(prefix);

    /// <summary>
    /// Whether both have the same pairs below a prefix. It compares none if only keys of other modules or records have changed in between.
    /// </summary>
    public bool IsSameBelow(KeySnapshot other, string prefix) =>
        (OwnerOf(prefix) is { } owner && StampOf(owner) == other.StampOf(owner)) || Below(prefix).SequenceEqual(other.Below(prefix));

    /// <summary>An object that is replaced whenever a key below the prefix changes, and maybe more often. It refers to no values.</summary>
    /// <param name="prefix">It needs two slashes, as in <c>mgr/.changes/</c>.</param>
    public object StampBelow(string prefix) => StampOf(OwnerOf(prefix) ?? throw new ArgumentException("it is too short", nameof(prefix)));

    /// <param name="value">Null removes the key.</param>
    public KeySnapshot With(string key, string? value)
    {
        var others = _pairs.Remove(new Pair(key, ""));
        var stamps = OwnerOf(key) is { } owner ? _stamps.SetItem(owner, new object()) : _stamps;
        return new KeySnapshot(value is null ? others : others.Add(new Pair(key, value)), stamps);
    }

    public IEnumerator<Pair> GetEnumerator() => _pairs.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The key up to its second slash; null if it has none.</summary>
    private static string? OwnerOf(string key) =>
        key.IndexOf('/', key.IndexOf('/', StringComparison.Ordinal) + 1) is var end and >= 0 ? key[..(end + 1)] : null;

    private object StampOf(string owner) => _stamps.GetValueOrDefault(owner) ?? _stamps[""];

    /// <summary>The position of the first key that is not less than this one.</summary>
    private int IndexOf(string key) => _pairs.IndexOf(new Pair(key, "")) is var found && found < 0 ? ~found : found;
}
