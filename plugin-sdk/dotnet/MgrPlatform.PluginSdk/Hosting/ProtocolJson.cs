using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The lists and maps in the SDK's own messages. They avoid JsonSerializer, which starts slowly and needs the JIT.</summary>
internal static class ProtocolJson
{
    public static JsonNode? From(IEnumerable<string>? texts) => List(texts, static text => text);

    public static JsonNode? From(IEnumerable<long>? numbers) => List(numbers, static number => number);

    public static JsonNode? From(IEnumerable<double>? numbers) => List(numbers, static number => number);

    public static JsonNode? From(IReadOnlyDictionary<string, string>? map) => Map(map, static text => text);

    public static JsonNode? From(IReadOnlyDictionary<string, IReadOnlyList<int>>? map) =>
        Map(map, static numbers => List(numbers, static number => number));

    public static JsonNode? From(IReadOnlyDictionary<string, IReadOnlyList<string>>? map) => Map(map, static texts => From(texts));

    private static JsonObject? Map<T>(IReadOnlyDictionary<string, T>? map, Func<T, JsonNode?> convert) =>
        map is null ? null : new JsonObject(map.Select(pair => KeyValuePair.Create(pair.Key, convert(pair.Value))));

    private static JsonArray? List<T>(IEnumerable<T>? items, Func<T, JsonNode?> convert) =>
        items is null ? null : new JsonArray([.. items.Select(convert)]);
}
