using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.PlainForm;

/// <summary>
/// Reproduces <see cref="JsonForm.Plain"/>, so that a reading can be compared with the stored text. Its output is never stored.
/// JsonSerializer cannot be made to ignore all its attributes, so this uses reflection.
/// </summary>
internal static class PlainJson
{
    private const int MaxDepth = 64;

    public static JsonNode? From(object? value) => From(value, 0);

    private static JsonNode? From(object? value, int depth)
    {
        if (depth > MaxDepth)
        {
            throw new InvalidOperationException($"the value is nested deeper than {MaxDepth} levels; does an object contain itself?");
        }

        return value switch
        {
            null => null,
            JsonNode node => node.Parent is null ? node : node.DeepClone(),
            JsonElement { ValueKind: JsonValueKind.Undefined or JsonValueKind.Null } => null,
            JsonElement { ValueKind: JsonValueKind.Object } element => JsonObject.Create(element),
            JsonElement { ValueKind: JsonValueKind.Array } element => JsonArray.Create(element),
            JsonElement element => JsonValue.Create(element),
            JsonDocument document => From(document.RootElement, depth),
            char or Version or DateOnly => JsonValue.Create(Convert.ToString(value, CultureInfo.InvariantCulture)),
            byte or sbyte or short or ushort => JsonValue.Create(Convert.ToInt32(value, CultureInfo.InvariantCulture)),
            decimal number => JsonValue.Create(number),
            _ when ScalarJson.From(value) is { } scalar => scalar,
            byte[] bytes => JsonValue.Create(Convert.ToBase64String(bytes)),
            ResultTable table => ResultTable.ToObjects(table.ToJson()),
            ResultTables tables => tables.ToObjects(),
            IDictionary map => FromMap(map, depth),
            IEnumerable list => FromList(list, depth),
            _ => FromObject(value, depth),
        };
    }

    private static JsonObject FromMap(IDictionary map, int depth)
    {
        var result = new JsonObject();
        foreach (DictionaryEntry pair in map)
        {
            result[Key(pair.Key)] = From(pair.Value, depth + 1);
        }

        return result;
    }

    private static JsonNode FromList(IEnumerable list, int depth)
    {
        // A read-only dictionary is a list of pairs too, and means a map.
        var pairType = list.GetType().GetInterfaces()
            .Where(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyDictionary<,>))
            .Select(static type => typeof(KeyValuePair<,>).MakeGenericType(type.GetGenericArguments()))
            .FirstOrDefault();
        if (pairType is null)
        {
            var items = new JsonArray();
            foreach (var item in list)
            {
                items.Add(From(item, depth + 1));
            }

            return items;
        }

        var key = pairType.GetProperty("Key")!;
        var value = pairType.GetProperty("Value")!;
        var map = new JsonObject();
        foreach (var pair in list)
        {
            map[Key(key.GetValue(pair))] = From(value.GetValue(pair), depth + 1);
        }

        return map;
    }

    private static JsonObject FromObject(object value, int depth)
    {
        var result = new JsonObject();
        foreach (var property in value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (property.GetMethod is not { IsPublic: true } || property.GetIndexParameters().Length > 0
                || property.IsDefined(typeof(JsonIgnoreAttribute)))
            {
                continue;
            }

            result[InheritedAttributes.NameOf(property)] = From(property.GetValue(value), depth + 1);
        }

        // A value tuple has fields instead of properties, and would be stored as an empty object.
        if (value is ITuple and ValueType)
        {
            foreach (var field in value.GetType().GetFields(BindingFlags.Public | BindingFlags.Instance))
            {
                result[SnakeCase.Of(field.Name)] = From(field.GetValue(value), depth + 1);
            }
        }

        return result;
    }

    private static string Key(object? key) => key is DateOnly date ? date.ToString(CultureInfo.InvariantCulture) : ScalarJson.KeyOf(key);
}
