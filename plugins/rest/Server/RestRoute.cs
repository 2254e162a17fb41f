using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>One HTTP method on one path. Both the server and the OpenAPI document are built from it.</summary>
/// <param name="Method">GET, POST, PUT, PATCH or DELETE.</param>
/// <param name="Path">ASP.NET's pattern, below the root: <c>/api/v2/cluster/pool/{id:int}</c>.</param>
/// <param name="Summary">One sentence.</param>
/// <param name="Handler">Handles the request.</param>
internal sealed record RestRoute(string Method, string Path, string Summary, RequestDelegate Handler)
{
    /// <summary>As a method, it matches those that no other route of the path has.</summary>
    public const string OtherMethods = "*";

    /// <summary>Query parameters: name and meaning.</summary>
    public IReadOnlyDictionary<string, string> Query { get; init; } = new Dictionary<string, string>();

    /// <summary>JSON schema of the body, when it takes one.</summary>
    public JsonObject? Body { get; init; }

    /// <summary>The status code on success; 202 if the route starts a change request.</summary>
    public int Status { get; init; } = StatusCodes.Status200OK;

    /// <summary>The content type of a success.</summary>
    public string ContentType { get; init; } = "application/json";
}
