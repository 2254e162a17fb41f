using System.Buffers.Text;
using System.Text.Json;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps;

/// <summary>Writes addresses, times and simple collections in the JSON format that Ceph uses.</summary>
public static class CephJson
{
    // Encoded once: an OSD map of 10,000 OSDs has 80,000 addresses.
    private static readonly JsonEncodedText AddressVector = JsonEncodedText.Encode("addrvec");
    private static readonly JsonEncodedText AddressType = JsonEncodedText.Encode("type");
    private static readonly JsonEncodedText Address = JsonEncodedText.Encode("addr");
    private static readonly JsonEncodedText Nonce = JsonEncodedText.Encode("nonce");

    public static void WriteAddresses(this Utf8JsonWriter json, string name, EntityAddressVector addresses)
    {
        json.WriteStartObject(name);
        json.WriteStartArray(AddressVector);
        WriteElements(json, addresses);
        json.WriteEndObject();
    }

    /// <summary>Writes the addresses as a plain array, without the enclosing <c>addrvec</c> object.</summary>
    public static void WriteAddressList(this Utf8JsonWriter json, string name, EntityAddressVector addresses)
    {
        json.WriteStartArray(name);
        WriteElements(json, addresses);
    }

    private static void WriteElements(Utf8JsonWriter json, EntityAddressVector addresses)
    {
        Span<byte> text = stackalloc byte[EntityAddress.MaxTextLength];
        foreach (var address in addresses.Addresses)
        {
            json.WriteStartObject();
            json.WriteString(AddressType, EntityAddress.ToTypeName(address.Type));
            json.WriteString(Address, text[..address.FormatAddress(text)]);
            json.WriteNumber(Nonce, address.Nonce);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>Writes an address in the form <c>127.0.0.1:6800/123</c>.</summary>
    public static void WriteLegacyAddress(this Utf8JsonWriter json, JsonEncodedText name, EntityAddress address)
    {
        Span<byte> text = stackalloc byte[EntityAddress.MaxTextLength];
        var length = address.FormatAddress(text);
        text[length++] = (byte)'/';
        Utf8Formatter.TryFormat(address.Nonce, text[length..], out var digits);
        json.WriteString(name, text[..(length + digits)]);
    }

    public static void WriteTime(this Utf8JsonWriter json, string name, UTime time)
    {
        Span<byte> text = stackalloc byte[UTime.MaxTextLength];
        json.WriteString(name, text[..time.Format(text)]);
    }

    public static void WritePgId(this Utf8JsonWriter json, string name, PgId id)
    {
        Span<byte> text = stackalloc byte[PgId.MaxTextLength];
        json.WriteString(name, text[..id.Format(text)]);
    }

    /// <summary>Writes a time as the monmap does, with the suffix <c>Z</c>.</summary>
    public static void WriteZuluTime(this Utf8JsonWriter json, string name, UTime time) =>
        json.WriteString(name, time.ToString().Replace("+0000", "Z", StringComparison.Ordinal));

    /// <summary>Writes a time as the fields added in Tentacle do, with a colon before the microseconds.</summary>
    public static void WriteColonTime(this Utf8JsonWriter json, string name, UTime time)
    {
        var text = time.ToString();
        json.WriteString(name, text.Contains('T', StringComparison.Ordinal) ? text.Replace('.', ':') : text);
    }

    public static void WriteStrings(this Utf8JsonWriter json, string name, IReadOnlyCollection<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values)
        {
            json.WriteStringValue(value);
        }

        json.WriteEndArray();
    }

    public static void WriteNumbers(this Utf8JsonWriter json, string name, IReadOnlyCollection<int> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values)
        {
            json.WriteNumberValue(value);
        }

        json.WriteEndArray();
    }

    public static void WriteStringMap(this Utf8JsonWriter json, string name, IReadOnlyDictionary<string, string> map)
    {
        json.WriteStartObject(name);
        foreach (var (key, value) in map)
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    }
}
