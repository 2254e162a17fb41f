using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Term;

/// <summary>Builds the monitor command for daemon metadata, and parses its reply.</summary>
internal static class MetadataQuery
{
    public static readonly string[] Types = ["osd", "mds", "mon", "mgr"];

    /// <param name="id">One daemon, or null for all of the kind.</param>
    public static JsonObject Command(string type, string? id)
    {
        var command = new JsonObject { ["prefix"] = $"{type} metadata", ["format"] = "json" };
        if (id is null)
        {
            return command;
        }

        switch (type)
        {
            case "osd" when int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number):
                command["id"] = number;
                break;
            case "mon":
                command["id"] = id;
                break;
            default:
                command["who"] = id;
                break;
        }

        return command;
    }

    /// <summary>One daemon's object, or a list of them. What has no name is left out.</summary>
    /// <param name="asked">The ID of the requested daemon. The reply for one monitor or metadata server does not repeat its name.</param>
    public static IEnumerable<(DaemonKey Key, Dictionary<string, string> Metadata)> Read(
        string type, string? asked, ReadOnlyMemory<byte> reply)
    {
        using var document = Parse(reply);
        var root = document?.RootElement ?? default;
        var daemons = root.ValueKind switch
        {
            JsonValueKind.Array => [.. root.EnumerateArray()],
            JsonValueKind.Object => [root],
            _ => Array.Empty<JsonElement>(),
        };
        List<(DaemonKey, Dictionary<string, string>)> read = [];
        HashSet<string> known = new(StringComparer.Ordinal);
        foreach (var daemon in daemons.Where(static daemon => daemon.ValueKind == JsonValueKind.Object))
        {
            var texts = daemon
                .EnumerateObject()
                .ToDictionary(field => Shared(known, field.Name), field => Shared(known, Text(field.Value)), StringComparer.Ordinal);
            var name = texts.Remove("id", out var id) || texts.Remove("name", out id) ? id : asked;
            if (!string.IsNullOrEmpty(name) && texts.Count > 0)
            {
                read.Add((new DaemonKey(type, name), texts));
            }
        }

        return read;
    }

    /// <summary>Daemons have the same keys and mostly the same values, and all of them stay in memory.</summary>
    private static string Shared(HashSet<string> known, string text)
    {
        if (known.TryGetValue(text, out var earlier))
        {
            return earlier;
        }

        known.Add(text);
        return text;
    }

    private static JsonDocument? Parse(ReadOnlyMemory<byte> reply)
    {
        try
        {
            return JsonDocument.Parse(reply);
        }
        catch (JsonException)
        {
            return null; // A monitor of another release may use a different format. The metadata then stays unknown.
        }
    }

    private static string Text(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
}
