using System.Text.Json;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Commands.Keys;

/// <summary>
/// Parses the JSON output of commands such as <c>ceph auth get</c>: a list of entities, that list under <c>auth_dump</c>, one
/// entity, or a key without a name.
/// </summary>
internal static class KeyringJson
{
    private const int Depth = 8;

    public static bool IsJson(ReadOnlySpan<char> text)
    {
        text = text.TrimStart();
        return text.StartsWith("{") || (text.StartsWith("[") && text[1..].TrimStart() is ['{' or ']', ..]);
    }

    /// <exception cref="ConfFormatException">The JSON has none of these forms. The message never includes a key.</exception>
    public static IEnumerable<(EntityName? Name, string? Key, OrderedDictionary<string, string> Caps)> Read(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = Depth });
            var root = document.RootElement;
            var list = root.ValueKind == JsonValueKind.Object && root.TryGetProperty("auth_dump", out var dump) ? dump : root;
            return list.ValueKind == JsonValueKind.Array ? [.. list.EnumerateArray().Select(Entity)] : [Entity(list)];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            // The inner exception is dropped on purpose, because its message may quote a key.
            throw new ConfFormatException(
                1, 1, "", "this JSON is not a list of keys; save the output of `ceph auth get NAME` there, with or without -f json");
        }
    }

    private static (EntityName?, string?, OrderedDictionary<string, string>) Entity(JsonElement entity)
    {
        var caps = new OrderedDictionary<string, string>();
        if (entity.TryGetProperty("caps", out var given) && given.ValueKind == JsonValueKind.Object)
        {
            foreach (var cap in given.EnumerateObject())
            {
                caps[cap.Name] = cap.Value.GetString() ?? "";
            }
        }

        var key = entity.TryGetProperty("key", out var secret) ? secret.GetString() : null;
        return entity.TryGetProperty("entity", out var name)
            ? (EntityName.TryParse(name.GetString() ?? "", out var parsed) ? parsed : throw new JsonException(), key, caps)
            : (null, key ?? throw new JsonException(), caps);
    }
}
