using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Hosting.Responses;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>HTTP requests and responses as the runner protocol writes them.</summary>
internal static class RouteJson
{
    private static readonly (ApiKeyKind Kind, string Name)[] KeyKinds =
    [
        (ApiKeyKind.Full, "full"), (ApiKeyKind.ReadOnly, "read_only"), (ApiKeyKind.Module, "module"),
        (ApiKeyKind.ModuleAdmin, "module_admin"),
    ];

    /// <summary>The parameters of <c>call_route</c>, without the body.</summary>
    public static JsonObject Of(RouteCall call)
    {
        var parameters = new JsonObject
        {
            ["module"] = call.Module,
            ["method"] = call.Method,
            ["path"] = call.Path,
            ["query"] = new JsonObject(call.Query.Select(static pair => KeyValuePair.Create(pair.Key, ProtocolJson.From(pair.Value)))),
            ["headers"] = Headers(call.Headers),
            ["caller"] = call.Caller,
            ["may_write"] = call.MayWrite,
        };
        if (Array.Find(KeyKinds, known => known.Kind == call.KeyKind).Name is { } kind)
        {
            parameters["key_kind"] = kind;
        }

        if (call.QueryText is not null)
        {
            parameters["query_text"] = call.QueryText;
        }

        if (call.Origin is not null)
        {
            parameters["origin"] = call.Origin;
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

    /// <summary>The result of <c>route</c>, and its body unless the host renders that.</summary>
    public static (JsonObject Result, MessageBody? Body) Response(RouteResponse response)
    {
        var headers = Headers(response.Headers);
        var result = new JsonObject { ["status"] = response.Status, ["headers"] = headers };
        switch (response.Body)
        {
            case StreamedBody streamed:
                if (streamed.File is not null)
                {
                    result["file"] = streamed.File;
                }

                return (result, new MessageBody { Pipe = streamed.Pipe });
            case null or string:
                return Whole(Encoding.UTF8.GetBytes((string?)response.Body ?? ""), "text/plain; charset=utf-8");
            case byte[] bytes:
                return Whole(bytes, "application/octet-stream");
            case ReadOnlyMemory<byte> bytes:
                return Whole(bytes.ToArray(), "application/octet-stream"); // A service may reuse it after the request.
            case ResultFindings findings:
                return Rendered("findings", findings.ToJson());
            case ResultTable { NeedsRendering: true } table:
                return Rendered("table", table.ToJson());
            case ResultTables { NeedsRendering: true } tables:
                return Rendered("tables", tables.ToJson());
            default:
                return Whole(Serialize(ModuleJson.From(response.Body)), "application/json");
        }

        (JsonObject, MessageBody?) Whole(ReadOnlyMemory<byte> bytes, string contentType)
        {
            headers.TryAdd("content-type", contentType);
            return (result, new MessageBody { Bytes = bytes });
        }

        (JsonObject, MessageBody?) Rendered(string member, JsonNode value)
        {
            (result["json"], result[member]) = (ModuleJson.From(response.Body), value);
            return (result, null);
        }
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

    private static ReadOnlyMemory<byte> Serialize(JsonNode? value)
    {
        if (value is null)
        {
            return "null"u8.ToArray();
        }

        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        value.WriteTo(writer);
        writer.Flush();
        return buffer.WrittenMemory;
    }
}
