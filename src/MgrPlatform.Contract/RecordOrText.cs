using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>A member that is either a JSON object or a string.</summary>
public union RecordOrText<T>(T, string)
    where T : class;

internal static class RecordOrText
{
    public static RecordOrText<T>? Read<T>(JsonElement value, Func<JsonElement, T> readRecord)
        where T : class =>
        value.ValueKind == JsonValueKind.String ? new RecordOrText<T>(value.GetText()) : new RecordOrText<T>(readRecord(value));
}
