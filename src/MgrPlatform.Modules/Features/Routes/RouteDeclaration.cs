using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Runs.Declarations;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>An HTTP route as its module declares it.</summary>
/// <param name="Path">Literal segments and parameters, such as <c>/osds/{id}</c>.</param>
/// <param name="Permission"><c>r</c>, <c>rw</c> or <see cref="Admin"/>.</param>
internal sealed partial record RouteDeclaration(string Method, string Path, string Description, string Permission) : IDeclaredItem
{
    /// <summary>
    /// Only for full keys. It is a permission and not a member of its own, because an earlier manager refuses to load an unknown
    /// permission, but would ignore an unknown member.
    /// </summary>
    public const string Admin = "admin";

    private const int MaxRoutes = 200;
    private const int MaxPathLength = 256;
    private const int MaxSchemaLength = 64 << 10;
    private const int MaxSchemaDepth = 48; // The documents that contain it must stay within the 64 levels that JSON readers allow.

    public static string[] Methods { get; } = ["GET", "POST", "PUT", "PATCH", "DELETE"];

    /// <summary>From the least strict to the strictest.</summary>
    public static string[] Permissions { get; } = ["r", "rw", Admin];

    public static DeclarationSection Section { get; } = new("routes", static input => ReadAll(input.Json, input.Misspellings));

    public string Summary => $"{Name}  [{Permission}]";

    public ImmutableArray<string> Segments { get; } = [.. Split(Path)];

    /// <summary>The JSON Schema of the request's body, as JSON text.</summary>
    public string? BodySchema { get; private init; }

    /// <summary>Set if the route takes its body as a stream.</summary>
    public long? MaxBodyBytes { get; init; }

    /// <summary>Those of <c>content-range</c> and <c>content-encoding</c> that the handler of a streamed body implements.</summary>
    public ImmutableArray<string> BodyHeaders { get; init; } = [];

    /// <summary>Set if this route passes one method of every path below a mount to an application.</summary>
    public MountDeclaration? Mount { get; init; }

    public string Name { get; } = $"{Method} {Path}";

    /// <summary>Two routes with the same shape would match the same requests.</summary>
    private string Shape => $"{Method} /{string.Join('/', Segments.Select(static segment => IsParameter(segment) ? "{}" : segment))}";

    public static bool IsParameter(string segment) => segment.StartsWith('{');

    public static bool IsValidPath(string path) =>
        path.Length <= MaxPathLength && path.StartsWith('/') && Array.TrueForAll(Split(path), SegmentPattern().IsMatch);

    /// <summary>The segments of a path. A trailing slash makes no difference.</summary>
    public static string[] Split(string path)
    {
        var inner = path.StartsWith('/') ? path[1..] : path;
        return inner.Length == 0 ? [] : (inner.EndsWith('/') ? inner[..^1] : inner).Split('/');
    }

    /// <summary>Its entry in the document <c>module_features</c>.</summary>
    public JsonNode ToJson()
    {
        var json = new JsonObject { ["method"] = Method, ["path"] = Path, ["desc"] = Description, ["perm"] = Permission };
        if (MaxBodyBytes is { } limit)
        {
            json["max_body_bytes"] = limit;
        }

        if (BodySchema is not null)
        {
            json["body_schema"] = JsonNode.Parse(BodySchema);
        }

        if (Mount is not null)
        {
            json["mount"] = Mount.Declared;
        }

        if (Mount?.OpenApi is { } document)
        {
            json["openapi"] = document;
        }

        return json;
    }

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static (long? MaxBytes, ImmutableArray<string> Headers) ReadBodyRules(JsonElement json, string where, long? defaultBytes)
    {
        var maxBytes = !TryGet(json, "max_body_bytes", out var limit) ? defaultBytes
            : Finite(limit) is >= 1 and var bytes && double.IsInteger(bytes) ? long.CreateSaturating(bytes)
            : throw new FormatException($"'{where}max_body_bytes' must be a whole number above 0");
        ImmutableArray<string> headers = [.. Texts(json, "body_headers", where, max: 2).Select(static name => name.ToLowerInvariant())];
        if (headers.Any(name => maxBytes is null || name is not ("content-range" or "content-encoding")))
        {
            throw new FormatException($"'{where}body_headers' needs max_body_bytes, and can have only Content-Range and Content-Encoding");
        }

        return (maxBytes, headers);
    }

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    private static ImmutableArray<RouteDeclaration> ReadAll(JsonElement declarations, Misspellings misspellings)
    {
        var routes = Objects(declarations, "routes", MaxRoutes)
            .Select((route, index) => Read(route, index, misspellings)).ToImmutableArray();
        RefuseDuplicates(routes.Select(static route => route.Shape), "route");
        return routes.AddRange(MountDeclaration.ReadAll(declarations));
    }

    private static RouteDeclaration Read(JsonElement json, int index, Misspellings misspellings)
    {
        var path = Text(json, "path", $"routes[{index}].");
        if (!IsValidPath(path))
        {
            throw new FormatException(
                $"'routes[{index}].path' is '{path}'; write it like /osds/{{id}}, with up to {MaxPathLength} characters. "
                    + "A segment is either {name} or made of letters, digits and ._~-");
        }

        var where = $"routes[{index}] ('{path}').";
        var method = Choice(json, "method", where, Methods);
        var permission = Choice(json, "perm", where, Permissions, method == "GET" ? "r" : "rw");
        var (maxBodyBytes, bodyHeaders) = ReadBodyRules(json, where, defaultBytes: null);
        var route = new RouteDeclaration(method, path, Text(json, "desc", where, ""), permission)
        {
            BodySchema = ReadSchema(json, where), MaxBodyBytes = maxBodyBytes, BodyHeaders = bodyHeaders,
        };
        RefuseDuplicates(route.Segments.Where(IsParameter), $"route '{route.Name}': the parameter");
        string[] asked = [permission, .. misspellings.CheckRoute(json, route.Name)];
        var strictest = Array.TrueForAll(asked, static value => value == "r") ? "r" : "rw";
        return route with { Permission = asked.Contains(Admin) ? Admin : strictest };
    }

    /// <summary>All modules share the OpenAPI document, so a schema that could not be written there is refused.</summary>
    private static string? ReadSchema(JsonElement route, string where)
    {
        if (!TryGet(route, "body_schema", out var schema))
        {
            return null;
        }

        var problem = $"'{where}body_schema' must be a JSON object of up to {MaxSchemaLength >> 10} KiB and {MaxSchemaDepth} levels";
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = MaxSchemaDepth, AllowDuplicateProperties = false };
            return schema.GetRawText() is ['{', ..] and { Length: <= MaxSchemaLength } text
                ? JsonNode.Parse(text, documentOptions: options)!.ToJsonString()
                : throw new FormatException(problem);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"{problem}: {error.Message}", error);
        }
    }

    // Clients remove the segments . and .. from a URL.
    [GeneratedRegex(@"^(?:(?!\.\.?\z)[A-Za-z0-9._~-]+|\{[A-Za-z_][A-Za-z0-9_]*\})\z")]
    private static partial Regex SegmentPattern();
}
