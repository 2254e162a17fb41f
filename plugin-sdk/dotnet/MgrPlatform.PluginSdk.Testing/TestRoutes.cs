using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;
using Microsoft.AspNetCore.WebUtilities;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The manager's part of a route: matches the path, checks the permission and encodes the response.</summary>
internal sealed class TestRoutes
{
    private readonly List<Route> _routes;

    /// <summary>Whether the header rules of <c>rest</c> apply. The released tests of older modules can expect any header.</summary>
    private readonly bool _filtersHeaders;

    /// <exception cref="ModuleCallException">The manager would refuse a declaration.</exception>
    public TestRoutes(JsonNode declarations, ModuleRules rules)
    {
        _filtersHeaders = rules.HasConventions;
        var routes = declarations.AsArray()
            .Select(static json => new Route((string)json!["method"]!, (string)json["path"]!, (string)json["perm"]!));
        _routes = [.. routes.OrderBy(static route => route.Rank, StringComparer.Ordinal)];
        if (_routes.Find(static route => !route.IsValid) is { } invalid)
        {
            throw new ModuleCallException(
                -ErrorCode.Invalid,
                $"route '{invalid.Method} {invalid.Path}' is not valid; it needs the method GET, POST, PUT, PATCH or DELETE, "
                    + "a path such as /osds/{id}, and the permission r or rw");
        }
    }

    /// <summary>A call for a path that can have a query string.</summary>
    public static RouteCall Parse(string module, string method, string target, object? body, JsonForm form)
    {
        var parts = target.Split('?', 2);
        var (type, bytes) = body switch
        {
            null => (null, []),
            byte[] raw => ("application/octet-stream", raw),
            string text => ("text/plain", Encoding.UTF8.GetBytes(text)),
            _ => ((string?)"application/json", Encoding.UTF8.GetBytes(ResultText.Format(form.Write(body), "json"))),
        };
        return new RouteCall(module, method, parts[0])
        {
            Query = QueryHelpers.ParseQuery(parts.ElementAtOrDefault(1))
                .ToDictionary(static pair => pair.Key, static pair => pair.Value.OfType<string>().ToArray()),
            Headers = type is null ? [] : new Dictionary<string, string> { ["content-type"] = type },
            Body = bytes,
            Caller = "test",
            MayWrite = true,
        };
    }

    public async Task<RouteCallResult> CallAsync(RouteCall call, Func<JsonObject, Task<JsonObject>> handle)
    {
        var segments = Split(call.Path).Select(Uri.UnescapeDataString).ToArray();
        var method = call.Method == "HEAD" ? "GET" : call.Method;
        var matching = _routes.FindAll(route => route.Matches(segments));
        if (matching.Find(route => route.Method == method) is not { } found)
        {
            return Refusal(matching.Count == 0 ? 404 : 405, $"the module has no route for {call.Method} {call.Path}");
        }

        if (found.Permission != "r" && !call.MayWrite)
        {
            return Refusal(403, $"{found.Method} {found.Path} needs write permission");
        }

        var headers = call.Headers.Where(header => !_filtersHeaders || RouteHeaderRules.ReachesModule(header.Key));
        var request = RouteJson.Of(call with { Headers = headers.ToDictionary() });
        request["method"] = method;
        request["route"] = found.Path;
        request["params"] = found.Parameters(segments);
        var result = Encode(await handle(request).ConfigureAwait(false));
        return _filtersHeaders ? FilterHeaders(result) : result;
    }

    private static RouteCallResult FilterHeaders(RouteCallResult result)
    {
        try
        {
            var encoded = result.Headers.ToDictionary(static pair => pair.Key, static pair => UrlHeaders.Encode(pair.Key, pair.Value));
            return new RouteCallResult(result.Status, RouteHeaderRules.ForClient(encoded, root: ""), result.Body);
        }
        catch (FormatException error)
        {
            return Refusal(502, $"the module returned {error.Message}");
        }
    }

    private static string[] Split(string path) => path.Trim('/') is { Length: > 0 } inner ? inner.Split('/') : [];

    private static RouteCallResult Refusal(int status, string message) =>
        Encode(RouteJson.Response(new RouteResponse(status, new JsonObject { ["error"] = message }), JsonForm.Plain));

    private static RouteCallResult Encode(JsonObject response)
    {
        var (type, body) = response switch
        {
            _ when response["body"] is { } text => ("text/plain; charset=utf-8", Encoding.UTF8.GetBytes((string)text!)),
            _ when response["body_base64"] is { } bytes => ("application/octet-stream", Convert.FromBase64String((string)bytes!)),
            _ => ("application/json", Encoding.UTF8.GetBytes(ResultText.Format(response["json"], "json"))),
        };
        var headers = response["headers"]!.AsObject()
            .ToDictionary(static pair => pair.Key, static pair => (string)pair.Value!, StringComparer.OrdinalIgnoreCase);
        headers.TryAdd("content-type", type);
        return new RouteCallResult((int)response["status"]!, headers, body);
    }

    private sealed record Route(string Method, string Path, string Permission)
    {
        private readonly string[] _segments = Split(Path);

        public bool IsValid => Method is "GET" or "POST" or "PUT" or "PATCH" or "DELETE" && Permission is "r" or "rw"
            && Path.StartsWith('/') && _segments.All(static segment => Regex.IsMatch(segment, @"^([A-Za-z0-9._~-]+|\{\w+\})\z"));

        /// <summary>Sorts a route with a literal before one that has a parameter in the same place.</summary>
        public string Rank => string.Concat(_segments.Select(static segment => IsParameter(segment) ? '1' : '0'));

        public bool Matches(string[] given) => given.Length == _segments.Length
            && _segments.Zip(given).All(static pair => IsParameter(pair.First) ? pair.Second.Length > 0 : pair.First == pair.Second);

        public JsonObject Parameters(string[] given) => new(_segments.Zip(given)
            .Where(static pair => IsParameter(pair.First))
            .Select(static pair => KeyValuePair.Create(pair.First[1..^1], (JsonNode?)pair.Second)));

        private static bool IsParameter(string segment) => segment.StartsWith('{');
    }
}
