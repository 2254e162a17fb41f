using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>
/// Rewrites a module's schemas in the forms that NSwag, Kiota and openapi-typescript all understand. A schema still allows every value
/// that it allowed. It has not been validated, so any keyword can have any value.
/// </summary>
/// <param name="components">The schemas that references stand for.</param>
internal sealed class SchemaForms(JsonObject components)
{
    private static readonly string[] Notes = ["description", "title", "default", "examples", "deprecated"];
    private static readonly string[] Combinations = ["$ref", "anyOf", "oneOf", "allOf", "not", "if"];

    public void Rewrite(JsonNode? node)
    {
        if (node is not JsonObject schema)
        {
            return;
        }

        var choices = TakeChoices(schema);
        choices?.ForEach(Rewrite);
        PartsOf(schema).ToList().ForEach(Rewrite);
        AddTypeOfValues(schema);
        if (choices is not null)
        {
            Combine(schema, choices);
        }

        if (TypesOf(schema) is var types && types.Contains("array") && types.Contains("object"))
        {
            schema.Remove("type"); // Kiota fails for the whole document. A table has this type.
        }
    }

    private static IEnumerable<JsonNode?> PartsOf(JsonObject schema) => schema.SelectMany(static keyword => keyword switch
    {
        { Key: "properties" or "patternProperties", Value: JsonObject members } => members.Select(static member => member.Value),
        { Key: "anyOf" or "oneOf" or "allOf" or "prefixItems", Value: JsonArray parts } => parts,
        { Key: "items" or "additionalProperties" } => [keyword.Value],
        _ => [],
    });

    private static List<string> TypesOf(JsonObject? schema) => schema?["type"] switch
    {
        JsonArray types => [.. types.Select(static type => $"{type}")],
        { } type => [$"{type}"],
        null => [],
    };

    private static void SetTypes(JsonObject schema, IEnumerable<string> types) =>
        schema["type"] = types.Distinct().ToList() is var all && all is [var only] ? only : ListOf(all.Select(static one => (JsonNode)one));

    private static JsonArray ListOf(IEnumerable<JsonNode?> items) => [.. items.Select(static item => item?.DeepClone())];

    private static List<JsonNode?>? ValuesOf(JsonObject schema) =>
        schema.TryGetPropertyValue("const", out var only) ? [only] : (schema["enum"] as JsonArray)?.ToList();

    private static void SetValues(JsonObject schema, IEnumerable<JsonNode?> values)
    {
        schema["enum"] = ListOf(values.DistinctBy(static value => value?.ToJsonString()));
        schema.Remove("const");
    }

    /// <summary>Without a type, a generator makes an untyped value of a constant.</summary>
    private static void AddTypeOfValues(JsonObject schema)
    {
        if (schema.ContainsKey("type") || ValuesOf(schema) is not { } values)
        {
            return;
        }

        var types = values.Select(static value => value?.GetValueKind() switch
        {
            null => "null",
            JsonValueKind.String => "string",
            JsonValueKind.True or JsonValueKind.False => "boolean",
            JsonValueKind.Number => value.AsValue().TryGetValue<long>(out _) ? "integer" : "number",
            _ => "",
        }).Distinct().OrderBy(static type => type == "null").ToList();
        if (types is [not ""] or [not "", "null"])
        {
            SetTypes(schema, types);
        }
    }

    /// <summary>Removes the <c>anyOf</c> of a schema that demands nothing else.</summary>
    /// <returns>Its alternatives, with those of nested unions.</returns>
    private static List<JsonObject>? TakeChoices(JsonObject schema)
    {
        if (schema["anyOf"] is not JsonArray { Count: > 0 } declared || !declared.All(static choice => choice is JsonObject)
            || !schema.All(static keyword => keyword.Key == "anyOf" || Notes.Contains(keyword.Key)))
        {
            return null;
        }

        var choices = declared.Cast<JsonObject>().ToList();
        declared.Clear();
        schema.Remove("anyOf");
        return [.. choices.SelectMany(static choice => TakeChoices(choice) ?? [choice])];
    }

    /// <summary>Joins alternatives that are all numbers, or all lists of values with one type.</summary>
    private static JsonObject? Join(List<JsonObject> choices)
    {
        if (choices.Count <= 1)
        {
            return choices.FirstOrDefault();
        }

        if (choices.Find(static choice => TypesOf(choice) is ["number"]) is { } number
            && choices.TrueForAll(choice => TypesOf(choice) is ["integer" or "number"] && HasSameKeywords(choice, number, "type")))
        {
            return number;
        }

        var first = choices[0];
        if (!choices.TrueForAll(choice => ValuesOf(choice) is not null && HasSameKeywords(choice, first, "const", "enum")))
        {
            return null;
        }

        SetValues(first, choices.SelectMany(static choice => ValuesOf(choice)!));
        return first;
    }

    private static bool HasSameKeywords(JsonObject one, JsonObject other, params string[] ignored) =>
        one.Concat(other).All(keyword => ignored.Contains(keyword.Key) || JsonNode.DeepEquals(one[keyword.Key], other[keyword.Key]));

    /// <summary>NSwag makes a class without members of an <c>anyOf</c>, and finds null only in a <c>type</c> or a <c>oneOf</c>.</summary>
    private void Combine(JsonObject schema, List<JsonObject> choices)
    {
        var others = choices.FindAll(static choice => TypesOf(choice) is not ["null"]);
        var isNullable = others.Count < choices.Count;
        var only = Join(others);
        if (only is not null && TypesOf(only) is [_, ..] types && !Combinations.Any(only.ContainsKey))
        {
            foreach (var (keyword, value) in only)
            {
                schema.TryAdd(keyword, value?.DeepClone());
            }

            SetTypes(schema, isNullable ? [.. types, "null"] : types);
            if (isNullable && ValuesOf(only) is { } values)
            {
                SetValues(schema, [.. values, null]);
            }

            return;
        }

        // A value must match exactly one part of a "oneOf", so the other part must be known to exclude null.
        var kinds = others.ConvertAll(choice => TypesOf(FindTarget(choice) ?? choice));
        var isExclusive = isNullable && others.Count > 0 && kinds.TrueForAll(static kind => kind.Count > 0 && !kind.Contains("null"));
        JsonNode?[] parts = isNullable ? [.. only is null ? others : [only], new JsonObject { ["type"] = "null" }] : [.. choices];
        schema[isExclusive && only is not null ? "oneOf" : "anyOf"] = new JsonArray(parts);
        if (isExclusive && only is null && kinds.TrueForAll(static kind => kind is ["object"]))
        {
            SetTypes(schema, ["object", "null"]);
        }
    }

    private JsonObject? FindTarget(JsonObject schema) =>
        $"{schema["$ref"]}" is var reference && reference.StartsWith(ModuleSchemas.Root, StringComparison.Ordinal)
            ? components[reference[ModuleSchemas.Root.Length..]] as JsonObject
            : null;
}
