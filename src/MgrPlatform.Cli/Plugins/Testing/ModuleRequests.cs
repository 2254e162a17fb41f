using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Hosting;
using Microsoft.AspNetCore.WebUtilities;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Calls a module's routes as <c>rest</c> does for a key with write permission.</summary>
internal sealed class ModuleRequests(ModuleHost host, string module)
{
    /// <param name="url">A path, with or without a query.</param>
    /// <param name="body">JSON, or null for none.</param>
    /// <exception cref="Commands.CommandException">There is no such route, or its handler has failed.</exception>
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
            ["caller"] = "test",
            ["may_write"] = true,
            ["headers"] = body is null ? null : new JsonObject { ["content-type"] = "application/json" },
            ["body_base64"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(body?.ToJsonString() ?? "")),
        };
        var (status, bytes) = await host.RequestAsync(JsonElement.Parse(request.ToJsonString()), cancellationToken);
        return (status, Encoding.UTF8.GetString(bytes));
    }
}
