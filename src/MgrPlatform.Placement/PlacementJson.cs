using System.Text.Json;
using MgrPlatform.Contract;

namespace MgrPlatform.Placement;

/// <summary>Writes unknown sizes and missing shards as null.</summary>
internal static class PlacementJson
{
    public static void WriteSize(this Utf8JsonWriter json, string name, long? bytes)
    {
        json.WritePropertyName(name);
        json.WriteValue(bytes);
    }

    public static void WriteId(this Utf8JsonWriter json, int id) => json.WriteValue(id == Shards.NoOsd ? null : id);

    public static void WriteIds(this Utf8JsonWriter json, string name, ReadOnlySpan<int> ids)
    {
        json.WritePropertyName(name);
        json.WriteIds(ids);
    }

    public static void WriteIds(this Utf8JsonWriter json, ReadOnlySpan<int> ids)
    {
        json.WriteStartArray();
        foreach (var id in ids)
        {
            json.WriteId(id);
        }

        json.WriteEndArray();
    }
}
