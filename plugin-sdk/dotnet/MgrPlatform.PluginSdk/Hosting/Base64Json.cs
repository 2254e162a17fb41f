using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Bytes that become base64 only when their message is written. As a string, they would need 2.7 times the memory.</summary>
[JsonSerializable(typeof(byte[]))]
internal sealed partial class Base64Json : JsonSerializerContext
{
    /// <summary>A shorter value is not worth the initialization of the serializer.</summary>
    private const int MinLength = 16 * 1024;

    public static JsonValue Of(byte[] bytes) =>
        bytes.Length < MinLength ? JsonValue.Create(Convert.ToBase64String(bytes)) : JsonValue.Create(bytes, Default.ByteArray)!;

    /// <returns>The bytes of a long value of <see cref="Of"/>, and null for any other node.</returns>
    public static byte[]? Find(JsonNode? node) => node is JsonValue value && value.TryGetValue(out object? held) ? held as byte[] : null;
}
