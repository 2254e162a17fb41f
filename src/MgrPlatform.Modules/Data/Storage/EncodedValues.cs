using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>
/// The values of a <see cref="StoreExport"/>, left in the form in which the manager already has them. Each access makes a new array,
/// so that a large store is not in memory a second time.
/// </summary>
internal sealed class EncodedValues<T>(Dictionary<string, T> encoded, Func<string, T, byte[]> decode) : IReadOnlyDictionary<string, byte[]>
{
    public int Count => encoded.Count;

    public IEnumerable<string> Keys => encoded.Keys;

    public IEnumerable<byte[]> Values => encoded.Select(pair => decode(pair.Key, pair.Value));

    public byte[] this[string key] => decode(key, encoded[key]);

    public bool ContainsKey(string key) => encoded.ContainsKey(key);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out byte[] value)
    {
        value = encoded.TryGetValue(key, out var found) ? decode(key, found) : null;
        return value is not null;
    }

    public IEnumerator<KeyValuePair<string, byte[]>> GetEnumerator() =>
        encoded.Select(pair => KeyValuePair.Create(pair.Key, decode(pair.Key, pair.Value))).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
