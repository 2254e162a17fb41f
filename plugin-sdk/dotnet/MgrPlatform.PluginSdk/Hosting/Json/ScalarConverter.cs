using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>Reads the forms of <see cref="ScalarJson"/>.</summary>
internal sealed class ScalarConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => ScalarJson.HasOwnForm(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(typeToConvert))!;

    private sealed class Typed<T> : ReadingConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return (T)ScalarJson.Read(ref reader, typeof(T));
            }
            catch (Exception error) when (error is FormatException or OverflowException or ArgumentException)
            {
                throw new JsonException(null, error); // Without a message, the serializer names the type and the path.
            }
        }

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Read(ref reader, typeToConvert, options);
    }
}
