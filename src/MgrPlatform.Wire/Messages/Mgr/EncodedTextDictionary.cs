using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// A map of strings that is validated when it is read and decoded on first use. Thousands of daemons send the same 1,800 defaults, and
/// comparing <see cref="Bytes"/> is much cheaper than decoding each copy. Safe from any thread.
/// </summary>
public sealed class EncodedTextDictionary : IReadOnlyDictionary<string, string>
{
    // A daemon's metadata is smaller than this. A few searches in its bytes cost less than decoding it.
    private const int MaxSearchedLength = 8 * 1024;

    private EncodedTextDictionary(ReadOnlyMemory<byte> bytes) => Bytes = bytes;

    /// <summary>Part of the message's memory.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public int Count => Decoded.Count;

    public IEnumerable<string> Keys => Decoded.Keys;

    public IEnumerable<string> Values => Decoded.Values;

    private OrderedDictionary<string, string> Decoded => field ??= Decode();

    public string this[string key] => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"no key '{key}'");

    /// <summary>Reads a blob that holds a map. Returns null for an empty blob.</summary>
    public static EncodedTextDictionary? ReadOptionalBlob(ref WireReader reader)
    {
        var bytes = reader.ReadBlobMemory();
        return bytes.IsEmpty ? null : Of(bytes);
    }

    /// <exception cref="WireFormatException">The bytes are not a map of strings.</exception>
    public static EncodedTextDictionary Of(ReadOnlyMemory<byte> bytes)
    {
        var content = new WireReader(bytes.Span);
        for (var left = 2 * content.ReadCount(2 * sizeof(uint)); left > 0; left--)
        {
            content.ReadBlobSpan();
        }

        return new EncodedTextDictionary(bytes);
    }

    /// <summary>A copy that does not refer to the message's memory.</summary>
    public EncodedTextDictionary Copy() => new(Bytes.ToArray());

    public bool ContainsKey(string key) => TryGetValue(key, out _);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string value)
    {
        if (Bytes.Length > MaxSearchedLength || !System.Text.Ascii.IsValid(key))
        {
            return Decoded.TryGetValue(key, out value);
        }

        value = null;
        var reader = new WireReader(Bytes.Span);
        for (var left = reader.ReadUInt32(); left > 0; left--)
        {
            var name = reader.ReadBlobSpan();
            var text = reader.ReadBlobSpan();
            if (System.Text.Ascii.Equals(name, key))
            {
                value = System.Text.Encoding.UTF8.GetString(text); // As in decoding, the last of equal keys applies.
            }
        }

        return value is not null;
    }

    /// <summary>Writes the entries as members of the current JSON object, without decoding them.</summary>
    public void WriteMembers(Utf8JsonWriter json)
    {
        var reader = new WireReader(Bytes.Span);
        for (var left = reader.ReadUInt32(); left > 0; left--)
        {
            json.WriteString(reader.ReadBlobSpan(), reader.ReadBlobSpan());
        }
    }

    public IEnumerator<KeyValuePair<string, string>> GetEnumerator() => Decoded.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private OrderedDictionary<string, string> Decode()
    {
        var reader = new WireReader(Bytes.Span);
        return reader.ReadMap(Codecs.String, Codecs.String);
    }
}
