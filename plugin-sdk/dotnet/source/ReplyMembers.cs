using System.Text.Json;

namespace MgrPlatform;

/// <summary>
/// Reads members for the generated readers of the manager's replies. They read a member only when it is used, so a manager of another
/// release may add members, and omit those that the program does not need.
/// </summary>
internal static class ReplyMembers
{
    /// <exception cref="JsonException">The member is missing, or has another type.</exception>
    public static T Read<T>(this JsonElement json, string name, Func<JsonElement, T> convert)
    {
        try
        {
            return convert(json.GetProperty(name));
        }
        catch (Exception error) when (error is KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new JsonException(
                $"the manager's reply has no valid member '{name}'; use the same release of mgrp as the manager or sidecar", error);
        }
    }

    /// <summary>Whether the member is present and null.</summary>
    public static bool HasNull(this JsonElement json, string name) => KindOf(json, name) == JsonValueKind.Null;

    /// <summary>Whether this is an object, and the member is absent or null.</summary>
    public static bool Lacks(this JsonElement json, string name) => KindOf(json, name) is JsonValueKind.Undefined or JsonValueKind.Null;

    public static string GetText(this JsonElement value) => value.GetString() ?? throw new FormatException("it is null");

    public static JsonElement GetObject(this JsonElement value) =>
        value.ValueKind == JsonValueKind.Object ? value : throw new FormatException("it is not an object");

    public static IReadOnlyList<T> GetList<T>(this JsonElement value, Func<JsonElement, T> convert) =>
        [.. value.EnumerateArray().Select(convert)];

    public static IReadOnlyDictionary<string, T> GetMap<T>(this JsonElement value, Func<JsonElement, T> convert) =>
        value.EnumerateObject().ToDictionary(static member => member.Name, member => convert(member.Value));

    private static JsonValueKind? KindOf(JsonElement json, string name)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        return json.TryGetProperty(name, out var value) ? value.ValueKind : JsonValueKind.Undefined;
    }
}
