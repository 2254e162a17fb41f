using System.Text.Json;

namespace MgrPlatform.Placement;

/// <summary>Writes unknown sizes and missing shards as null.</summary>
internal static class PlacementJson
{
    public static void WriteSize(this Utf8JsonWriter json, string name, long? bytes)
    {
        json.WritePropertyName(name);
        json.WriteOptional(bytes);
    }

    public static void WriteOptional(this Utf8JsonWriter json, long? number)
    {
        if (number is { } known)
        {
            json.WriteNumberValue(known);
        }
        else
        {
            json.WriteNullValue();
        }
    }

    public static void WriteId(this Utf8JsonWriter json, int id) => json.WriteOptional(id == Shards.NoOsd ? null : id);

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

    public static void WriteStrings(this Utf8JsonWriter json, string name, IEnumerable<string> texts)
    {
        json.WriteStartArray(name);
        foreach (var text in texts)
        {
            json.WriteStringValue(text);
        }

        json.WriteEndArray();
    }

    public static void WriteObjects<T>(this Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> writeMembers)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            writeMembers(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
