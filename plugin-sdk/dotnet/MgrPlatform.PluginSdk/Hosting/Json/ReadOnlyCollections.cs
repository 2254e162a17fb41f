using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>
/// Reads the read-only interfaces as collections that refuse changes. The serializer's own are a List and a Dictionary, and a cast would
/// let one reader of a cached document change it for all later ones.
/// </summary>
internal sealed class ReadOnlyCollections : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => FindConverter(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(FindConverter(typeToConvert)!.MakeGenericType(typeToConvert.GetGenericArguments()))!;

    private static Type? FindConverter(Type type) => (type.IsGenericType ? type.GetGenericTypeDefinition() : null) switch
    {
        var list when list == typeof(IReadOnlyList<>) => typeof(ListConverter<>),
        var map when map == typeof(IReadOnlyDictionary<,>) => typeof(DictionaryConverter<,>),
        _ => null,
    };

    private sealed class ListConverter<T> : JsonConverter<IReadOnlyList<T>>
    {
        private JsonConverter<T[]>? _plain;

        // A nested call of JsonSerializer would scan the value once more at each level.
        public override IReadOnlyList<T> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Array.AsReadOnly((_plain ??= (JsonConverter<T[]>)options.GetConverter(typeof(T[]))).Read(ref reader, typeof(T[]), options)!);

        public override void Write(Utf8JsonWriter writer, IReadOnlyList<T> value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }

    private sealed class DictionaryConverter<TKey, TValue> : JsonConverter<IReadOnlyDictionary<TKey, TValue>>
        where TKey : notnull
    {
        private JsonConverter<Dictionary<TKey, TValue>>? _plain;

        public override IReadOnlyDictionary<TKey, TValue> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            _plain ??= (JsonConverter<Dictionary<TKey, TValue>>)options.GetConverter(typeof(Dictionary<TKey, TValue>));
            return new ReadOnlyDictionary<TKey, TValue>(_plain.Read(ref reader, typeof(Dictionary<TKey, TValue>), options)!);
        }

        public override void Write(Utf8JsonWriter writer, IReadOnlyDictionary<TKey, TValue> value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }
}
