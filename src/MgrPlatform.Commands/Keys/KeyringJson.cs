using System.Text.Json;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Commands.Keys;

/// <summary>
/// Keys as <c>ceph auth get -f json</c> and its like print them: a list of entities, the same below <c>auth_dump</c>, one entity, or a key
/// alone.
/// </summary>
internal static class KeyringJson
{
    private const int Depth = 8;

    public static bool IsJson(ReadOnlySpan<char> text)
    {
        text = text.TrimStart();
        return text.StartsWith("{") || (text.StartsWith("[") && text[1..].TrimStart() is ['{' or ']', ..]);
    }

    /// <exception cref="ConfFormatException">It is JSON of something else; the message never shows a key.</exception>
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
            // The cause is left out on purpose: some of them quote the text.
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
