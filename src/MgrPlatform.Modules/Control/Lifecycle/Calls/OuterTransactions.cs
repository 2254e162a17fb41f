using System.Text.Json;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The protocol's member <c>within</c>: the IDs of the transactions whose functions have caused a call or a request.</summary>
internal static class OuterTransactions
{
    private const string Member = "within";
    private const int MaxCount = 64;

    public static long[] Read(JsonElement parameters) =>
        parameters.ValueKind == JsonValueKind.Object && parameters.TryGetProperty(Member, out var ids)
            && ids.ValueKind == JsonValueKind.Array
            ? [.. ids.EnumerateArray().Take(MaxCount).Where(IsId).Select(static id => id.GetInt64())]
            : [];

    public static void Write(Utf8JsonWriter writer, IReadOnlyList<long> ids)
    {
        if (ids.Count == 0)
        {
            return;
        }

        writer.WriteStartArray(Member);
        foreach (var id in ids)
        {
            writer.WriteNumberValue(id);
        }

        writer.WriteEndArray();
    }

    private static bool IsId(JsonElement id) => id.ValueKind == JsonValueKind.Number && id.TryGetInt64(out _);
}
