using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Calls a module's routes as <c>rest</c> does for an API key, with its allow lists of headers.</summary>
internal sealed class ModuleRequests(ModuleHost host, string module)
{
    /// <summary>The name of the key.</summary>
    public string? Caller { get; init; }

    /// <summary>The kind of the key. The default is a full key.</summary>
    public string? KeyKind { get; init; }

    /// <summary>With lowercase names.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <param name="url">A path, with or without a query.</param>
    /// <exception cref="CommandException">There is no such route, or its handler has failed.</exception>
    public async Task<ToolResponse> SendAsync(string method, string url, byte[] body, CancellationToken cancellationToken)
    {
        try
        {
            return await FilterAsync(await host.RequestAsync(Describe(method, url, body.Length), body, cancellationToken));
        }
        catch (CommandException denied) when (denied.Errno is Errno.AccessDenied or Errno.PermissionDenied)
        {
            return Problem(403, denied.Message);
        }
    }

    private static ToolResponse Problem(int status, string detail) => new(
        status,
        new Dictionary<string, string> { ["content-type"] = "application/problem+json" },
        new MemoryStream(Encoding.UTF8.GetBytes(new JsonObject { ["status"] = status, ["detail"] = detail }.ToJsonString())));

    private JsonElement Describe(string method, string url, int length)
    {
        var parts = url.Split('?', 2);
        var headers = Headers.Where(static header => RouteHeaderRules.ReachesModule(header.Key))
            .Select(static header => KeyValuePair.Create(header.Key, (JsonNode?)header.Value));
        var request = new JsonObject
        {
            ["module"] = module,
            ["method"] = method,
            ["path"] = parts[0],
            ["query_text"] = parts.ElementAtOrDefault(1) ?? "",
            ["caller"] = Caller ?? "test",
            ["key_kind"] = KeyKind ?? "full",
            ["may_write"] = KeyKind != "read_only",
            ["headers"] = new JsonObject(headers),
            ["length"] = length,
        };
        return JsonElement.Parse(request.ToJsonString());
    }

    private async Task<ToolResponse> FilterAsync(ToolResponse response)
    {
        ToolResponse filtered;
        try
        {
            var headers = RouteHeaderRules.ForClient(response.Headers, $"/api/v2/module/{module}/routes");
            filtered = new ToolResponse(response.Status, headers, response.Status is 204 or 205 or 304 ? Stream.Null : response.Body);
        }
        catch (FormatException error)
        {
            filtered = Problem(502, $"module '{module}' returned {error.Message}");
        }

        if (filtered.Body != response.Body)
        {
            await response.Body.DisposeAsync();
        }

        return filtered;
    }
}
