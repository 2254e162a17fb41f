using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>Writes the values of the generated records.</summary>
public static class ProtocolJson
{
    public static void WriteValue(this Utf8JsonWriter json, string? text) => json.WriteStringValue(text);

    public static void WriteValue(this Utf8JsonWriter json, bool? flag) =>
        WriteOptional(json, flag, static (writer, known) => writer.WriteBooleanValue(known));

    public static void WriteValue(this Utf8JsonWriter json, long? number) =>
        WriteOptional(json, number, static (writer, known) => writer.WriteNumberValue(known));

    public static void WriteValue(this Utf8JsonWriter json, double? number) =>
        WriteOptional(json, number, static (writer, known) => writer.WriteNumberValue(known));

    public static void WriteValue(this Utf8JsonWriter json, JsonElement? element) =>
        WriteOptional(json, element, static (writer, known) => known.WriteTo(writer));

    public static void WriteValue<T>(this Utf8JsonWriter json, RecordOrText<T>? either)
        where T : class, IProtocolRecord
    {
        if (either is string text)
        {
            json.WriteStringValue(text);
        }
        else
        {
            json.WriteValue(either?.Value as T);
        }
    }

    public static void WriteValue(this Utf8JsonWriter json, IProtocolRecord? record)
    {
        if (record is null)
        {
            json.WriteNullValue();
            return;
        }

        json.WriteStartObject();
        record.WriteMembers(json);
        json.WriteEndObject();
    }

    public static void WriteList<T>(this Utf8JsonWriter json, IEnumerable<T>? items, Action<T> write)
    {
        if (items is null)
        {
            json.WriteNullValue();
            return;
        }

        json.WriteStartArray();
        foreach (var item in items)
        {
            write(item);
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

    public static void WriteMap<T>(this Utf8JsonWriter json, IReadOnlyDictionary<string, T> map, Action<T> write)
    {
        json.WriteStartObject();
        foreach (var (name, value) in map)
        {
            json.WritePropertyName(name);
            write(value);
        }

        json.WriteEndObject();
    }

    private static void WriteOptional<T>(Utf8JsonWriter json, T? value, Action<Utf8JsonWriter, T> write)
        where T : struct
    {
        if (value is { } known)
        {
            write(json, known);
        }
        else
        {
            json.WriteNullValue();
        }
    }
}
