using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>HTTP requests and responses as the runner protocol writes them.</summary>
internal static class RouteJson
{
    private static readonly (ApiKeyKind Kind, string Name)[] KeyKinds =
    [
        (ApiKeyKind.Full, "full"), (ApiKeyKind.ReadOnly, "read_only"), (ApiKeyKind.Module, "module"),
        (ApiKeyKind.ModuleAdmin, "module_admin"),
    ];

    public static JsonObject Of(RouteCall call)
    {
        var parameters = new JsonObject
        {
            ["module"] = call.Module,
            ["method"] = call.Method,
            ["path"] = call.Path,
            ["query"] = new JsonObject(call.Query.Select(static pair => KeyValuePair.Create(pair.Key, ProtocolJson.From(pair.Value)))),
            ["headers"] = Headers(call.Headers),
            ["body_base64"] = Convert.ToBase64String(call.Body.Span),
            ["caller"] = call.Caller,
            ["may_write"] = call.MayWrite,
        };
        if (Array.Find(KeyKinds, known => known.Kind == call.KeyKind).Name is { } kind)
        {
            parameters["key_kind"] = kind;
        }

        if (call.AuditName is not null)
        {
            parameters["audit_name"] = call.AuditName;
        }

        return parameters;
    }

    public static ApiKeyKind KeyKind(JsonElement request) =>
        Array.Find(KeyKinds, known => known.Name == Replies.Text(request, "key_kind")).Kind;

    public static RouteCallResult Result(JsonElement result) =>
        new((int)Replies.Integer(result, "status"), Headers(result), Replies.Member(result, "body_base64")?.GetBytesFromBase64() ?? []);

    /// <summary>The response for what a route's method returned.</summary>
    public static JsonObject Response(object? returned)
    {
        var response = returned as RouteResponse ?? new RouteResponse(returned is null ? 204 : 200, returned);
        var (member, body) = response.Body switch
        {
            null => ("body", JsonValue.Create("")),
            string text => ("body", JsonValue.Create(text)),
            byte[] bytes => ("body_base64", Base64Json.Of(bytes)),
            ReadOnlyMemory<byte> bytes => ("body_base64", Base64Json.Of(bytes.ToArray())), // A service may reuse it after the request.
            var value => ("json", ModuleJson.From(value)),
        };
        var json = new JsonObject { ["status"] = response.Status, ["headers"] = Headers(response.Headers), [member] = body };
        if (response.Body is ResultFindings findings)
        {
            json["findings"] = findings.ToJson();
        }
        else if (response.Body is ResultTable { NeedsRendering: true } table)
        {
            json["table"] = table.ToJson();
        }
        else if (response.Body is ResultTables { NeedsRendering: true } tables)
        {
            json["tables"] = tables.ToJson();
        }

        return json;
    }

    public static Dictionary<string, string[]> Query(JsonElement message)
    {
        var values = new Dictionary<string, string[]>(StringComparer.OrdinalIgnoreCase);
        if (Replies.Member(message, "query") is { ValueKind: JsonValueKind.Object } query)
        {
            foreach (var parameter in query.EnumerateObject())
            {
                values[parameter.Name] = [.. values.GetValueOrDefault(parameter.Name, []), .. Replies.Texts(query, parameter.Name)];
            }
        }

        return values;
    }

    public static JsonObject Headers(IEnumerable<KeyValuePair<string, string>> headers)
    {
        var json = new JsonObject();
        foreach (var (name, value) in headers)
        {
            json[name.ToLowerInvariant()] = value;
        }

        return json;
    }

    public static Dictionary<string, string> Headers(JsonElement message)
    {
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in Replies.Pairs(message, "headers"))
        {
            headers[name] = value;
        }

        return headers;
    }
}
