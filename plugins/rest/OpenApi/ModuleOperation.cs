using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Rest.Modules;
using Microsoft.AspNetCore.WebUtilities;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>Describes a module's route. A route that the module has not described allows any request body and any response.</summary>
/// <param name="path">The route's path in the document, whose placeholders can have the names of another route.</param>
internal sealed partial class ModuleOperation(ModuleFeatures.Route route, string path, ModuleSchemas schemas)
{
    private const string ProblemMedia = "application/problem+json";
    private const string AnyMedia = "*/*";
    private const string AnySuccess = "2XX";

    private static readonly JsonElement AnyResponse = JsonElement.Parse("""{"2XX": {"*/*": {}}, "default": {"*/*": {}}}""");

    private bool IsDescribed => route.Json.At("responses").Members().Any();

    private JsonElement Declared => IsDescribed ? route.Json.At("responses") : AnyResponse;

    public JsonObject Describe()
    {
        var operation = new JsonObject
        {
            ["summary"] = route.Description.Length > 0 ? route.Description : $"{route.Method} {route.Path}",
            ["description"] = route.Permission switch
            {
                "r" => "A read-only API key is sufficient.",
                "rw" => "Requires a full API key, or a key for this module that is not read-only.",
                _ => "Requires a full API key, or an administrator's key for this module.",
            },
            ["tags"] = new JsonArray(route.Module),
            ["parameters"] = new JsonArray([.. Parameters()]),
        };
        if (Body() is { } body)
        {
            operation["requestBody"] = body;
        }

        // NSwag's client does not compile with a range. With 201, 202 or 204 in its place, Kiota's client would discard the body.
        var statuses = Declared.Members().Select(static response => response.Name == AnySuccess ? "200" : response.Name)
            .Where(static status => Status().IsMatch(status));
        operation["responses"] = new JsonObject(statuses.Append("default").Distinct().Order(StringComparer.Ordinal)
            .Select(status => KeyValuePair.Create(status, (JsonNode?)Response(status))));
        return operation;
    }

    private static JsonObject Media(JsonNode schema) => new() { ["schema"] = schema };

    private static bool IsRequired(JsonElement declared) => declared.At("required").ValueKind == JsonValueKind.True;

    private static IEnumerable<string> PlaceholdersOf(string path) =>
        path.Split('/').Where(static segment => segment.StartsWith('{')).Select(static segment => segment[1..^1]);

    private JsonObject Copy(JsonElement schema, string part) =>
        schemas.Copy(schema, $"{route.Method.ToLowerInvariant()} {route.Path} {part}");

    private IEnumerable<JsonNode> Parameters()
    {
        var declared = route.Json.Items("parameters").DistinctBy(static one => (one.Text("in"), one.Text("name"))).ToList();
        foreach (var (name, own) in PlaceholdersOf(path).Zip(PlaceholdersOf(route.Path)))
        {
            yield return Parameter(name, "path", declared.Find(one => one.Text("in") == "path" && one.Text("name") == own));
        }

        foreach (var parameter in declared.Where(static one => one.Text("in") is "query" or "header" && one.Text("name").Length > 0))
        {
            yield return Parameter(parameter.Text("name"), parameter.Text("in"), parameter);
        }
    }

    private JsonObject Parameter(string name, string place, JsonElement declared)
    {
        var schema = declared.At("schema") is { ValueKind: JsonValueKind.Object } given ? Copy(given, name) : new() { ["type"] = "string" };
        var parameter = new JsonObject { ["name"] = name, ["in"] = place, ["required"] = place == "path" || IsRequired(declared) };
        if (declared.At("schema").Text("description") is { Length: > 0 } description)
        {
            parameter["description"] = description;
            schema.Remove("description");
        }

        parameter["schema"] = schema;
        return parameter;
    }

    private JsonObject? Body()
    {
        var body = route.Json.At("body");
        var schema = IsDescribed ? body.At("schema") : route.Json.At("body_schema");
        var hasBody = schema.ValueKind == JsonValueKind.Object || (!IsDescribed && route.Method is not ("GET" or "DELETE"));
        var media = body.Text("media") is { Length: > 0 } declared ? declared : "application/json";
        return !hasBody ? null : new JsonObject
        {
            ["required"] = IsRequired(body), ["content"] = new JsonObject { [media] = Media(Copy(schema, "body")) },
        };
    }

    private JsonObject Response(string status)
    {
        JsonObject content = [];
        var isError = status[0] is not ('2' or '3');
        var range = status is "200" or "default" ? Declared.At(AnySuccess).Members() : [];
        foreach (var media in Declared.At(status).Members().Concat(range).Where(media => !isError || media.Name != ProblemMedia))
        {
            if (media.Name == "text/plain")
            {
                // NSwag's client casts such a body to the response's first type, which fails for an enum and for a Problem.
                content[isError ? "text/*" : media.Name] ??= Media(new JsonObject { ["type"] = "string" });
            }
            else
            {
                content[media.Name] ??= Media(Copy(media.Value, status));
            }
        }

        if (isError)
        {
            content.Insert(0, ProblemMedia, Media(Problems(status)));
        }

        var phrase = int.TryParse(status, CultureInfo.InvariantCulture, out var number) ? ReasonPhrases.GetReasonPhrase(number) : "";
        var other = isError && !range.Any() ? "Error" : "Any other response";
        var response = new JsonObject { ["description"] = phrase.Length > 0 ? phrase : other };
        if (content.Count > 0)
        {
            response["content"] = content;
        }

        return response;
    }

    /// <summary>Any error status can come from this module or the manager, and the route may send its own problem details too.</summary>
    private JsonObject Problems(string status)
    {
        JsonElement[] candidates =
            [Declared.At(status).At(ProblemMedia), Declared.At(status).At(AnyMedia), Declared.At("default").At(ProblemMedia)];
        var own = candidates.Where(static schema => schema.ValueKind == JsonValueKind.Object)
            .DistinctBy(static schema => schema.GetRawText()).Select(schema => Copy(schema, status)).ToList();
        var problem = ResponseSchemas.Reference("Problem");
        return own.Count == 0 ? problem : new JsonObject { ["anyOf"] = new JsonArray([problem, .. own]) };
    }

    [GeneratedRegex(@"\A[2-5](?:[0-9]{2}|XX)\z")]
    private static partial Regex Status();
}
