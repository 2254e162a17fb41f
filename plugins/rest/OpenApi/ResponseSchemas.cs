using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>
/// The JSON schemas of responses. <c>responses.json</c> has this module's components, and what GET returns for each path. It refers to
/// a generated file for the replies of the manager. Each method returns new nodes, which the caller may change.
/// </summary>
internal static class ResponseSchemas
{
    private const string GeneratedFile = "Generated/replies.json";

    private static readonly JsonElement Own = Load("responses.json");
    private static readonly JsonElement Generated = Load(GeneratedFile);

    public static JsonObject Components() => new(SchemasIn(Own).EnumerateObject().Concat(SchemasIn(Generated).EnumerateObject())
        .Select(static schema => KeyValuePair.Create(schema.Name, (JsonNode?)JsonObject.Create(schema.Value))));

    public static JsonObject Component(string name) => JsonObject.Create(SchemasIn(Own).GetProperty(name))!;

    public static JsonObject Reference(string name) => new() { ["$ref"] = $"#/components/schemas/{name}" };

    public static JsonObject Of(RestRoute route) => route switch
    {
        { Status: StatusCodes.Status202Accepted } => Reference("Accepted"),
        { Path: AssessmentRoute.Path } => Reference("Assessment"),
        { Method: "POST" } => Reference("CommandResult"),
        _ => JsonObject.Create(Own.GetProperty("get").GetProperty(route.Path[RouteScope.Root.Length..]))!,
    };

    private static JsonElement SchemasIn(JsonElement file) => file.GetProperty("components").GetProperty("schemas");

    /// <summary>The document has the components of both files, so a reference to the other file becomes a local one.</summary>
    private static JsonElement Load(string file)
    {
        using var reader = new StreamReader(typeof(ResponseSchemas).Assembly.GetManifestResourceStream(file)!);
        return JsonElement.Parse(reader.ReadToEnd().Replace($"{GeneratedFile}#", "#", StringComparison.Ordinal));
    }
}
