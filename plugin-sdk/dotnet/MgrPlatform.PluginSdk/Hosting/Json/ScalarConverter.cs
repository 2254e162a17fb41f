using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>Reads the forms of <see cref="ScalarJson"/>.</summary>
/// <param name="explains">An error names the expected form, which an HTTP client cannot tell from a .NET type.</param>
internal sealed class ScalarConverter(bool explains) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => ScalarJson.HasOwnForm(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(typeToConvert), [explains ? FormOf(typeToConvert) : null])!;

    private static string? FormOf(Type type) => type switch
    {
        { IsEnum: true } => $"one of {ValueConversion.EnumChoices(type)}",
        _ when type == typeof(TimeSpan) => "a number of seconds",
        _ => null,
    };

    private sealed class Typed<T>(string? form) : ReadingConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return (T)ScalarJson.Read(ref reader, typeof(T));
            }
            catch (Exception error) when (form is not null && error is FormatException or InvalidOperationException)
            {
                throw new JsonException($"the value must be {form}.", error);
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
