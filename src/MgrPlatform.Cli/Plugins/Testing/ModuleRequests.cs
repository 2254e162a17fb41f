using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Hosting;
using Microsoft.AspNetCore.WebUtilities;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Calls a module's routes as <c>rest</c> does for an API key.</summary>
internal sealed class ModuleRequests(ModuleHost host, string module)
{
    /// <summary>The name of the key.</summary>
    public string? Caller { get; init; }

    /// <summary>The kind of the key. The default is a full key.</summary>
    public string? KeyKind { get; init; }

    /// <param name="url">A path, with or without a query.</param>
    /// <param name="body">JSON, or null for none.</param>
    /// <exception cref="CommandException">There is no such route, or its handler has failed.</exception>
    public async Task<(int Status, string Text)> SendAsync(string method, string url, JsonNode? body, CancellationToken cancellationToken)
    {
        var parts = url.Split('?', 2);
        var query = new JsonObject();
        foreach (var (name, values) in QueryHelpers.ParseQuery(parts.ElementAtOrDefault(1)))
        {
            query[name] = new JsonArray([.. values.Select(static value => (JsonNode?)value)]);
        }

        var request = new JsonObject
        {
            ["module"] = module,
            ["method"] = method,
            ["path"] = parts[0],
            ["query"] = query,
            ["caller"] = Caller ?? "test",
            ["key_kind"] = KeyKind ?? "full",
            ["may_write"] = KeyKind != "read_only",
            ["headers"] = body is null ? null : new JsonObject { ["content-type"] = "application/json" },
        };
        try
        {
            var bytes = Encoding.UTF8.GetBytes(body?.ToJsonString() ?? "");
            var response = await host.RequestAsync(JsonElement.Parse(request.ToJsonString()), bytes, cancellationToken);
            using var reader = new StreamReader(response.Body);
            return (response.Status, await reader.ReadToEndAsync(cancellationToken));
        }
        catch (CommandException denied) when (denied.Errno is Errno.AccessDenied or Errno.PermissionDenied)
        {
            return (403, new JsonObject { ["status"] = 403, ["detail"] = denied.Message }.ToJsonString());
        }
    }
}
