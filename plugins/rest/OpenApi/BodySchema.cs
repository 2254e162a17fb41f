using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>Makes the JSON Schema that a module declares for a request body a component of the OpenAPI document.</summary>
internal static class BodySchema
{
    /// <returns>A reference to the component.</returns>
    public static JsonObject Add(JsonObject schemas, string name, JsonElement declared)
    {
        var unique = name;
        for (var number = 2; schemas.ContainsKey(unique); number++)
        {
            unique = $"{name}_{number}";
        }

        var pointer = $"#/components/schemas/{unique}";
        schemas[unique] = JsonObject.Create(declared);
        MoveReferences(schemas[unique], pointer);
        return new JsonObject { ["$ref"] = pointer };
    }

    /// <summary>A reference to another document is removed, because a client generator would fetch it.</summary>
    private static void MoveReferences(JsonNode? node, string root)
    {
        if (node is JsonArray items)
        {
            items.ToList().ForEach(item => MoveReferences(item, root));
        }
        else if (node is JsonObject members)
        {
            foreach (var (name, value) in members.ToList())
            {
                if (name is not ("$ref" or "$dynamicRef" or "$id" or "$schema") || value is not JsonValue)
                {
                    MoveReferences(value, root);
                }
                else if (name == "$ref" && value.ToString() is ['#', .. var path])
                {
                    members[name] = root + path;
                }
                else
                {
                    members.Remove(name);
                }
            }
        }
    }
}
