using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>A converter of <see cref="ReadContract"/>, whose options never write.</summary>
internal abstract class ReadingConverter<T> : JsonConverter<T>
{
    public sealed override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        throw new NotSupportedException("these options are only for reading");
}
