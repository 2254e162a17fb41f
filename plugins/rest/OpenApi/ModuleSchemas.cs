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
    public const string Root = "#/components/schemas/";

    private static readonly string[] DefinitionKeywords = ["$defs", "definitions"];

    private readonly Dictionary<string, JsonElement> _named = named.Members().ToDictionary(static one => one.Name, static one => one.Value);
    private readonly Dictionary<string, string> _added = [];
    private readonly Dictionary<string, Definitions> _definitions = [];
    private readonly HashSet<string> _entered = [];
    private readonly SchemaForms _forms = new(components);

    // A queue and not a recursion, because a module can chain any number of references.
    private readonly Queue<(string Component, JsonElement Schema, Definitions? Definitions, string? Owner)> _pending = new();

    /// <param name="name">Names its component, if it needs one because it refers to its own parts.</param>
    public JsonObject Copy(JsonElement declared, string name)
    {
        var copy = ObjectOf(declared);
        var definitions = DefinitionsOf(declared);
        if (RefersToOwnParts(copy, definitions))
        {
            copy = new JsonObject { ["$ref"] = Root + Reserve(name, declared) };
        }
        else
        {
            MoveReferences(copy, definitions, owner: "");
        }

        List<string> copied = [];
        while (_pending.TryDequeue(out var next))
        {
            var schema = ObjectOf(next.Schema);
            MoveReferences(schema, next.Definitions ?? DefinitionsOf(next.Schema), next.Owner ?? next.Component);
            components[next.Component] = schema;
            copied.Add(next.Component);
        }

        // A reference to a part of a component would not find that part in another form.
        copied.FindAll(component => !_entered.Contains(component)).ForEach(component => _forms.Rewrite(components[component]));
        _forms.Rewrite(copy);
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

    /// <summary>The references to anything but a whole definition.</summary>
    private static IEnumerable<string> ReferencesIn(JsonObject schema, Definitions definitions) =>
        ObjectsIn(schema).Select(ReferenceOf).OfType<string>().Where(to => !definitions.Declared.ContainsKey(to));

    private static bool RefersToOwnParts(JsonObject schema, Definitions definitions) => ReferencesIn(schema, definitions).Any(
        static to => to.StartsWith('#') && !to.StartsWith(Root, StringComparison.Ordinal));

    /// <summary>Routes with the same definitions share their components, unless a definition may depend on the schema around it.</summary>
    private Definitions DefinitionsOf(JsonElement schema)
    {
        var declared = DefinitionKeywords.SelectMany(keyword => schema.At(keyword).Members(), static (keyword, one) => (keyword, one))
            .ToDictionary(static found => $"#/{found.keyword}/{found.one.Name}", static found => found.one);
        var own = new Definitions(declared, []);
        var text = string.Join(',', declared.Select(static one => one.Key + one.Value.Value.GetRawText()));
        return RefersToOwnParts(ObjectOf(schema), own) || _definitions.TryAdd(text, own) ? own : _definitions[text];
    }

    private string Reserve(string name, JsonElement schema, Definitions? definitions = null, string? owner = null)
    {
        var stem = NotInName().Replace(prefix + name, "_");
        var unique = stem;
        for (var number = 2; unique.Length == 0 || components.ContainsKey(unique); number++)
        {
            unique = $"{stem}_{number}";
        }

        components[unique] = new JsonObject();
        _pending.Enqueue((unique, schema, definitions, owner));
        return unique;
    }

    /// <summary>A reference to another document is removed, because a client generator would fetch it.</summary>
    /// <param name="owner">The component that <c>#</c> stands for.</param>
    private void MoveReferences(JsonObject schema, Definitions definitions, string owner)
    {
        // Definitions become components, because openapi-typescript makes a member of "$defs", whose type then refers to itself.
        var others = ReferencesIn(schema, definitions);
        if (!others.Any(static to => to.Split('/') is ["#", var keyword, ..] && DefinitionKeywords.Contains(keyword)))
        {
            Array.ForEach(DefinitionKeywords, keyword => schema.Remove(keyword));
        }

        foreach (var part in ObjectsIn(schema).ToList())
        {
            var moved = ReferenceOf(part) switch
            {
                { } shared when shared.StartsWith(Root, StringComparison.Ordinal) => FindComponent(shared[Root.Length..]),
                { } local when definitions.Declared.ContainsKey(local) => AddDefinition(local, definitions, owner),
                "#" => Root + owner,
                ['#', .. var path] => Enter(owner, path),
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

    private string Enter(string component, string path)
    {
        _entered.Add(component);
        return Root + component + path;
    }

    private string AddDefinition(string reference, Definitions definitions, string owner)
    {
        if (!definitions.Components.TryGetValue(reference, out var component))
        {
            var declared = definitions.Declared[reference];
            definitions.Components[reference] = component = Reserve(declared.Name, declared.Value, definitions, owner);
        }

        return Root + component;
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

    /// <summary>The <c>$defs</c> of a schema and the names of their components, both by reference.</summary>
    private sealed record Definitions(Dictionary<string, JsonProperty> Declared, Dictionary<string, string> Components);
}
