using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>Converts the values of plugin-sdk/protocol/placement.md.</summary>
internal static class ModelJson
{
    public static long? GetSize(this JsonElement json) => json.ValueKind == JsonValueKind.Null ? null : json.GetInt64();

    public static bool IsNull(this JsonElement json) => json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined;

    public static JsonElement GetOptional(this JsonElement json, string name) => json.TryGetProperty(name, out var value) ? value : default;

    /// <summary>The protocol has no null for these members, so every SDK omits those that have their default.</summary>
    public static JsonObject WithoutUnset(this JsonObject change)
    {
        foreach (var (name, value) in change.ToList())
        {
            if (value is null or JsonObject { Count: 0 } || value.GetValueKind() == JsonValueKind.False)
            {
                change.Remove(name);
            }
        }

        return change;
    }

    public static int GetId(this JsonElement json) => json.ValueKind == JsonValueKind.Null ? PlacementModel.NoOsd : json.GetInt32();

    public static ImmutableArray<int> GetIds(this JsonElement json)
    {
        var ids = ImmutableArray.CreateBuilder<int>(json.GetArrayLength());
        foreach (var id in json.EnumerateArray())
        {
            ids.Add(id.GetId());
        }

        return ids.MoveToImmutable();
    }

    public static T[] GetList<T>(this JsonElement json, Func<JsonElement, T> read) => [.. json.EnumerateArray().Select(read)];

    public static Dictionary<string, T> GetMap<T>(this JsonElement json, Func<JsonElement, T> read) =>
        json.EnumerateObject().ToDictionary(static member => member.Name, member => read(member.Value));

    public static Dictionary<string, string> GetTexts(this JsonElement json) => json.GetMap(static text => text.GetString()!);
}
