namespace MgrPlatform.PluginSdk;

/// <summary>
/// Makes a method an HTTP route, which the <c>rest</c> module serves under <c>/api/v2/module/NAME/routes</c>. Its parameters come from
/// the path and the query string. It can also take a <see cref="RouteRequest"/> and a <see cref="CancellationToken"/>.
/// It returns an object (JSON), a string, a byte array, nothing (204) or a <see cref="RouteResponse"/>.
/// </summary>
/// <param name="method">The HTTP method: <c>GET</c>.</param>
/// <param name="path">The path, with parameters in braces: <c>/osds/{id}</c>.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ModuleRouteAttribute(string method, string path) : Attribute
{
    /// <summary>The HTTP method.</summary>
    public string Method { get; } = method;

    /// <summary>The path, with parameters in braces.</summary>
    public string Path { get; } = path;

    /// <summary>What the API key needs: <c>r</c> or <c>rw</c>. The default is <c>r</c> for GET, and <c>rw</c> otherwise.</summary>
    public string? Permission { get; init; }

    /// <summary>One sentence for the OpenAPI document.</summary>
    public string Description { get; init; } = "";
}
