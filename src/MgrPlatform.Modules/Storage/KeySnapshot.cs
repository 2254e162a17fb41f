using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Pair = System.Collections.Generic.KeyValuePair<string, string>;

namespace MgrPlatform.Modules.Storage;

/// <summary>Keys and values at one moment, in ordinal order. Unlike a sorted dictionary, it finds a prefix without a scan.</summary>
[SuppressMessage("Naming", "CA1710", Justification = "Callers need to know that it is immutable.")]
public sealed class KeySnapshot : IReadOnlyDictionary<string, string>
{
    private static readonly Comparer<Pair> ByKey = Comparer<Pair>.Create(static (one, other) => string.CompareOrdinal(one.Key, other.Key));

    private readonly ImmutableSortedSet<Pair> _pairs;

    private KeySnapshot(ImmutableSortedSet<Pair> pairs) => _pairs = pairs;

    public static KeySnapshot Empty { get; } = Of([]);

    public int Count => _pairs.Count;

    public bool IsEmpty => _pairs.IsEmpty;

    public IEnumerable<string> Keys => _pairs.Select(static pair => pair.Key);

    public IEnumerable<string> Values => _pairs.Select(static pair => pair.Value);

    public string this[string key] => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"there is no key '{key}'");

    public static KeySnapshot Of(IEnumerable<Pair> pairs) => new(pairs.ToImmutableSortedSet(ByKey));

    public bool ContainsKey(string key) => TryGetValue(key, out _);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string value)
    {
        value = _pairs.TryGetValue(new Pair(key, ""), out var found) ? found.Value : null;
        return value is not null;
    }

    /// <summary>The pairs whose keys begin with a prefix, without that prefix.</summary>
    public IEnumerable<Pair> Below(string prefix)
    {
        var found = _pairs.IndexOf(new Pair(prefix, ""));
        for (var index = found < 0 ? ~found : found; index < _pairs.Count; index++)
        {
            var (key, value) = _pairs[index];
            if (!key.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield break;
            }

            yield return new Pair(key[prefix.Length..], value);
        }
    }

    /// <param name="value">Null removes the key.</param>
    public KeySnapshot With(string key, string? value)
    {
        var others = _pairs.Remove(new Pair(key, ""));
        return new KeySnapshot(value is null ? others : others.Add(new Pair(key, value)));
    }

    public IEnumerator<Pair> GetEnumerator() => _pairs.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
