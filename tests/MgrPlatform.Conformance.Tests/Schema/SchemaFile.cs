using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;

namespace MgrPlatform.Conformance.Tests.Schema;

/// <summary>protocol.schema.json, evaluated by JsonSchema.Net.</summary>
internal sealed class SchemaFile
{
    private readonly Lock _lock = new();
    private readonly EvaluationOptions _options = new() { OutputFormat = OutputFormat.Hierarchical };
    private readonly BuildOptions _build = new() { SchemaRegistry = new() };
    private readonly Dictionary<string, JsonSchema> _references = [];
    private readonly JsonSchema _schema;

    private SchemaFile(JsonObject root)
    {
        Definitions = [.. root["$defs"]!.AsObject().Select(static definition => definition.Key)];
        _schema = JsonSchema.FromText(root.ToJsonString(), _build);
    }

    /// <summary>As it is published, which allows the members of later versions.</summary>
    public static SchemaFile Open { get; } = new(Read());

    /// <summary>Refuses every member that the file does not describe, except a transcript's "a later field".</summary>
    public static SchemaFile Closed { get; } = new(Close(Read()));

    public HashSet<string> Definitions { get; }

    public static JsonObject Read() =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "plugin-sdk", "protocol", "protocol.schema.json")))!.AsObject();

    /// <summary>The objects at any depth, except those in conditions, which name only some members.</summary>
    public static IEnumerable<JsonObject> Objects(JsonNode? node) => node switch
    {
        JsonObject members => [members, .. members.Where(pair => pair.Key is not ("if" or "then")).SelectMany(pair => Objects(pair.Value))],
        JsonArray items => items.SelectMany(Objects),
        _ => [],
    };

    public string? CheckMessage(JsonNode? message) => Check("", message);

    public string? CheckDefinition(string definition, JsonNode? value) => Check($"/$defs/{definition}", value);

    private static JsonObject Close(JsonObject root)
    {
        var objects = Objects(root).ToList();

        // The schema that extends a base checks the members of both.
        var bases = objects.SelectMany(static schema => (schema["allOf"] ?? schema["anyOf"])?.AsArray() ?? [])
            .Select(part => root["$defs"]![$"{part!["$ref"]}".Split('/')[^1]]);
        foreach (var schema in objects.Except(bases).Where(static schema => schema!["properties"] is not null))
        {
            schema!["unevaluatedProperties"] = false;
            schema["patternProperties"] = new JsonObject { [" later "] = true };
        }

        return root;
    }

    private static IEnumerable<string> Errors(EvaluationResults result) => result.IsValid ? [] :
    [
        .. result.Errors?.Select(error => $"{result.InstanceLocation}: {error.Key} {error.Value}") ?? [],
        .. result.Details?.SelectMany(Errors) ?? [],
    ];

    private string? Check(string pointer, JsonNode? value)
    {
        lock (_lock)
        {
            if (!_references.TryGetValue(pointer, out var reference))
            {
                _references[pointer] = reference = new JsonSchemaBuilder().Ref($"{_schema.BaseUri}#{pointer}").Build(_build);
            }

            var result = reference.Evaluate(JsonSerializer.SerializeToElement(value), _options);
            return result.IsValid ? null : $"#{pointer}: {string.Join("; ", Errors(result))}";
        }
    }
}
