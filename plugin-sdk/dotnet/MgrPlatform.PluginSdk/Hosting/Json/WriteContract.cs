using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>Configures the serializer for replies and stored values: snake_case, and each value by its run-time type.</summary>
internal static class WriteContract
{
    public static JsonSerializerOptions Options { get; } = Configure(new JsonSerializerOptions());

    public static JsonSerializerOptions Configure(JsonSerializerOptions options)
    {
        options.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
        options.NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals;
        options.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
        options.TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { InheritedAttributes.Apply, Adjust } };
        options.Converters.Add(new NodeWriter());
        options.Converters.Add(new CollectionWriter());
        return options;
    }

    private static void Adjust(JsonTypeInfo contract)
    {
        if (contract.Type.IsValueType && contract.Type.IsAssignableTo(typeof(ITuple)))
        {
            foreach (var field in contract.Type.GetFields())
            {
                var item = contract.CreateJsonPropertyInfo(typeof(object), SnakeCase.Of(field.Name));
                item.Get = field.GetValue;
                contract.Properties.Add(item);
            }
        }

        foreach (var member in contract.Properties)
        {
            var type = member.PropertyType;
            if (!type.IsSealed && !member.IsExtensionData && !HasConverter(type))
            {
                member.CustomConverter ??= new RuntimeTypeWriter();
            }

            // The serializer refuses these on an ignored property, and on one with a converter, respectively.
            member.IsRequired = false;
            if (!type.IsValueType || type == typeof(float) || type == typeof(float?))
            {
                member.NumberHandling = null;
            }
        }
    }

    private static bool HasConverter(Type type) => type.IsDefined(typeof(JsonConverterAttribute), inherit: false);

    private abstract class Writer : JsonConverter<object>
    {
        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("these options are only for writing");
    }

    private sealed class RuntimeTypeWriter : Writer
    {
        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, options);
    }

    private sealed class NodeWriter : Writer
    {
        public override bool CanConvert(Type typeToConvert) => (Nullable.GetUnderlyingType(typeToConvert) ?? typeToConvert) is var type
            && (ScalarJson.HasOwnForm(type) || type == typeof(float) || type == typeof(JsonElement)
                || type.IsAssignableTo(typeof(ResultTable)) || type == typeof(ResultTables));

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            if (ModuleJson.From(value) is { } node)
            {
                node.WriteTo(writer);
            }
            else
            {
                writer.WriteNullValue();
            }
        }
    }

    /// <summary>Writes items by their run-time type, and accepts any type of key.</summary>
    private sealed class CollectionWriter : Writer
    {
        public override bool CanConvert(Type typeToConvert) => (Nullable.GetUnderlyingType(typeToConvert) ?? typeToConvert) is var type
            && type.IsAssignableTo(typeof(IEnumerable)) && type != typeof(string) && type != typeof(byte[])
            && !HasConverter(type) && !CanBeExtensionData(type);

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            if (Entries(value) is { } entries)
            {
                writer.WriteStartObject();
                foreach (var (key, item) in entries)
                {
                    writer.WritePropertyName(key);
                    JsonSerializer.Serialize(writer, item, options);
                }

                writer.WriteEndObject();
                return;
            }

            writer.WriteStartArray();
            foreach (var item in (IEnumerable)value)
            {
                JsonSerializer.Serialize(writer, item, options);
            }

            writer.WriteEndArray();
        }

        private static bool CanBeExtensionData(Type type) => type.IsAssignableTo(typeof(JsonNode))
            || type.IsAssignableTo(typeof(IDictionary<string, object>)) || type.IsAssignableTo(typeof(IDictionary<string, JsonElement>));

        private static Dictionary<string, object?>? Entries(object value)
        {
            if (value is IList)
            {
                return null;
            }

            var entries = new Dictionary<string, object?>(StringComparer.Ordinal);
            if (value is IDictionary map)
            {
                foreach (DictionaryEntry entry in map)
                {
                    entries[ScalarJson.KeyOf(entry.Key)] = entry.Value;
                }

                return entries;
            }

            if (value.GetType().GetInterface(typeof(IReadOnlyDictionary<,>).Name) is null)
            {
                return null;
            }

            foreach (var pair in (IEnumerable)value)
            {
                var type = pair.GetType();
                entries[ScalarJson.KeyOf(type.GetProperty("Key")!.GetValue(pair))] = type.GetProperty("Value")!.GetValue(pair);
            }

            return entries;
        }
    }
}
