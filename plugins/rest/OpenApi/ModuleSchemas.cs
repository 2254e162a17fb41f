using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>Copies a module's schemas to the document. A named one becomes a component only when a copy refers to it.</summary>
/// <param name="components">The document's schemas.</param>
/// <param name="named">The module's schemas.</param>
/// <param name="prefix">Begins the name of each component.</param>
internal sealed partial class ModuleSchemas(JsonObject components, JsonElement named, string prefix)
{
    private const string Root = "#/components/schemas/";

    private readonly Dictionary<string, JsonElement> _named = named.Members().ToDictionary(static one => one.Name, static one => one.Value);
    private readonly Dictionary<string, string> _added = [];

    // A queue and not a recursion, because a module can chain any number of references.
    private readonly Queue<(string Component, JsonElement Schema)> _pending = new();

    /// <param name="name">Names its component, if it needs one because it refers to its own parts.</param>
    public JsonObject Copy(JsonElement declared, string name)
    {
        var copy = ObjectOf(declared);
        if (ObjectsIn(copy).Any(static part => ReferenceOf(part) is ['#', ..] to && !to.StartsWith(Root, StringComparison.Ordinal)))
        {
            copy = new JsonObject { ["$ref"] = Root + Reserve(name, declared) };
        }
        else
        {
            MoveReferences(copy, owner: "");
        }

        while (_pending.TryDequeue(out var next))
        {
            var schema = ObjectOf(next.Schema);
            MoveReferences(schema, next.Component);
            components[next.Component] = schema;
        }

        return copy;
    }

    private static JsonObject ObjectOf(JsonElement schema) => schema.ValueKind == JsonValueKind.Object ? JsonObject.Create(schema)! : [];

    private static string? ReferenceOf(JsonObject schema) => (schema["$ref"] as JsonValue)?.ToString();

    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? node) => node switch
    {
        JsonArray items => items.SelectMany(ObjectsIn),
        JsonObject members => members.SelectMany(static member => ObjectsIn(member.Value)).Prepend(members),
        _ => [],
    };

    private string Reserve(string name, JsonElement schema)
    {
        var stem = NotInName().Replace(prefix + name, "_");
        var unique = stem;
        for (var number = 2; unique.Length == 0 || components.ContainsKey(unique); number++)
        {
            unique = $"{stem}_{number}";
        }

        components[unique] = new JsonObject();
        _pending.Enqueue((unique, schema));
        return unique;
    }

    /// <summary>A reference to another document is removed, because a client generator would fetch it.</summary>
    private void MoveReferences(JsonObject schema, string owner)
    {
        foreach (var part in ObjectsIn(schema).ToList())
        {
            var moved = ReferenceOf(part) switch
            {
                { } shared when shared.StartsWith(Root, StringComparison.Ordinal) => FindComponent(shared[Root.Length..]),
                ['#', .. var path] => Root + owner + path,
                _ => null,
            };
            foreach (var keyword in ((string[])["$ref", "$dynamicRef", "$id", "$schema"]).Where(keyword => part[keyword] is JsonValue))
            {
                part.Remove(keyword);
            }

            if (moved is not null)
            {
                part["$ref"] = moved;
            }
        }
    }

    private string? FindComponent(string name)
    {
        if (!_added.ContainsKey(name) && _named.TryGetValue(name, out var schema))
        {
            _added[name] = Reserve(name, schema);
        }

        return _added.TryGetValue(name, out var component) ? Root + component : null;
    }

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NotInName();
}
