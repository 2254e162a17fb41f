using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>Reads members of JSON that comes from a module. A <see cref="FormatException"/> names the member that is wrong.</summary>
internal static class DeclarationFields
{
    private const int MaxTextLength = 16 * 1024;

    public static string Choice(JsonElement parent, string name, string where, string[] choices, string? fallback = null)
    {
        var text = Text(parent, name, where, fallback);
        return choices.Contains(text) ? text : throw new FormatException($"'{where}{name}' is '{text}'; use {string.Join(", ", choices)}");
    }

    /// <summary>Null unless the value is a finite number.</summary>
    public static double? Finite(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out var number) && double.IsFinite(number) ? number : null;

    public static void RefuseDuplicates(IEnumerable<string> names, string what)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        if (names.FirstOrDefault(name => !seen.Add(name)) is { } twice)
        {
            throw new FormatException($"{what} '{twice}' is declared twice");
        }
    }

    public static List<JsonElement> Objects(JsonElement parent, string name, int max)
    {
        var list = List(parent, name, "", max);
        var wrong = list.FindIndex(static element => element.ValueKind != JsonValueKind.Object);
        return wrong < 0 ? list : throw new FormatException($"'{name}[{wrong}]' is not an object");
    }

    public static ImmutableArray<string> Texts(JsonElement parent, string name, string where, int max)
    {
        var list = List(parent, name, where, max);
        return list.TrueForAll(static element => element.ValueKind == JsonValueKind.String)
            ? [.. list.Select(element => Bounded(element.GetString()!, name, where))]
            : throw new FormatException($"'{where}{name}' has an entry that is not a string");
    }

    public static List<JsonElement> List(JsonElement parent, string name, string where, int max)
    {
        if (!TryGet(parent, name, out var value))
        {
            return [];
        }

        if (value.ValueKind != JsonValueKind.Array)
        {
            throw new FormatException($"'{where}{name}' is not a list");
        }

        if (value.GetArrayLength() > max)
        {
            throw new FormatException($"'{where}{name}' has {value.GetArrayLength()} entries; at most {max} are allowed");
        }

        return [.. value.EnumerateArray()];
    }

    public static string Text(JsonElement parent, string name, string where, string? fallback = null)
    {
        if (!TryGet(parent, name, out var value))
        {
            return fallback ?? throw new FormatException($"'{where}{name}' is missing");
        }

        return value.ValueKind == JsonValueKind.String
            ? ControlCharacters.ReplaceKeepingLines(Bounded(value.GetString()!, name, where))
            : throw new FormatException($"'{where}{name}' is not a string");
    }

    // Ceph's own modules write "poll": "true".
    public static bool Flag(JsonElement parent, string name, string where, bool fallback)
    {
        if (!TryGet(parent, name, out var value))
        {
            return fallback;
        }

        if (value.ValueKind is JsonValueKind.True or JsonValueKind.False)
        {
            return value.GetBoolean();
        }

        if (value.ValueKind == JsonValueKind.String && bool.TryParse(value.GetString(), out var flag))
        {
            return flag;
        }

        throw new FormatException($"'{where}{name}' is neither true nor false");
    }

    public static JsonNode? Scalar(JsonElement parent, string name, string where)
    {
        if (!TryGet(parent, name, out var value))
        {
            return null;
        }

        if (value.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
        {
            throw new FormatException($"'{where}{name}' must be a string, a number or a boolean");
        }

        return JsonNode.Parse(Bounded(value.GetRawText(), name, where));
    }

    public static bool TryGet(JsonElement parent, string name, out JsonElement value) =>
        parent.TryGetProperty(name, out value) && value.ValueKind != JsonValueKind.Null;

    private static string Bounded(string text, string name, string where) => text.Length <= MaxTextLength ? text
        : throw new FormatException($"'{where}{name}' is {text.Length} characters long; at most {MaxTextLength} are allowed");
}
