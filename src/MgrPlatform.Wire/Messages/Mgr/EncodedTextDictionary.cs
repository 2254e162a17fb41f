using System.Collections;
using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// A map of strings that is validated when it is read and decoded on first use. Thousands of daemons send the same 1,800 defaults, and
/// comparing <see cref="Bytes"/> is much cheaper than decoding each copy. Safe from any thread.
/// </summary>
public sealed class EncodedTextDictionary : IReadOnlyDictionary<string, string>
{
    private EncodedTextDictionary(ReadOnlyMemory<byte> bytes) => Bytes = bytes;

    /// <summary>Part of the message's memory.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public int Count => Decoded.Count;

    public IEnumerable<string> Keys => Decoded.Keys;

    public IEnumerable<string> Values => Decoded.Values;

    private OrderedDictionary<string, string> Decoded => field ??= Decode();

    public string this[string key] => Decoded[key];

    /// <summary>Reads a blob that holds a map. Returns null for an empty blob.</summary>
    public static EncodedTextDictionary? ReadOptionalBlob(ref WireReader reader)
    {
        var bytes = reader.ReadBlobMemory();
        if (bytes.IsEmpty)
        {
            return null;
        }

        var content = new WireReader(bytes.Span);
        for (var left = 2 * content.ReadCount(2 * sizeof(uint)); left > 0; left--)
        {
            content.ReadBlobSpan();
        }

        return new EncodedTextDictionary(bytes);
    }

    /// <summary>A copy that does not refer to the message's memory.</summary>
    public EncodedTextDictionary Copy() => new(Bytes.ToArray());

    public bool ContainsKey(string key) => Decoded.ContainsKey(key);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string value) => Decoded.TryGetValue(key, out value);

    public IEnumerator<KeyValuePair<string, string>> GetEnumerator() => Decoded.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private OrderedDictionary<string, string> Decode()
    {
        var reader = new WireReader(Bytes.Span);
        return reader.ReadMap(Codecs.String, Codecs.String);
    }
}
