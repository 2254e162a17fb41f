namespace MgrPlatform.PluginSdk;

/// <summary>
/// Makes a method an HTTP route, which the <c>rest</c> module serves under <c>/api/v2/module/NAME/routes</c>.
/// <para>A parameter of a simple type gets the path parameter of its name, or else the query parameter. A registered service is
/// injected, and any other class is the JSON body. A missing or invalid value gives status 400. The method can also take a
/// <see cref="RouteRequest"/>, a <see cref="CancellationToken"/>, and the body as a <see cref="Stream"/>.</para>
/// <para>It returns an object (JSON), a <see cref="ResultTable"/> (a JSON list of rows), a string, a byte array, nothing or null (204),
/// an <c>IAsyncEnumerable</c> (a JSON list), an <c>IResult</c> of ASP.NET Core, or a <see cref="RouteResponse"/>. It can also return
/// <see cref="ResultTables"/> or a <see cref="CommandReply"/>.</para>
/// <para>A <see cref="Stream"/> that it returns is sent at the client's speed, and then disposed. If it can seek, it serves ranges.
/// ASP.NET Core's results for files, streams and server-sent events are streamed too.</para>
/// <para>A <see cref="CommandException"/> becomes problem details, so one method can be both a command and a route. Its
/// <see cref="ErrorCode"/> determines the status:</para>
/// <list type="bullet">
/// <item>400: <c>Invalid</c></item>
/// <item>403: <c>PermissionDenied</c>, <c>AccessDenied</c></item>
/// <item>404: <c>NotFound</c></item>
/// <item>409: <c>Exists</c>, <c>Busy</c></item>
/// <item>501: <c>NotSupported</c></item>
/// <item>503: <c>TryAgain</c></item>
/// <item>504: <c>TimedOut</c></item>
/// <item>500: any other code</item>
/// </list>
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

    /// <summary>
    /// What the API key needs: <c>r</c>, <c>rw</c> or <c>admin</c>, which only an administrator's key has. The default is
    /// <c>r</c> for GET, and <c>rw</c> otherwise. If the method is also a command, the default is <c>admin</c> for the command's
    /// permission <c>*</c>, and <c>rw</c> for any other except <c>r</c>.
    /// </summary>
    public string? Permission { get; init; }

    /// <summary>
    /// Makes the route take its body as a stream of up to this size. Such a route has an idle limit in place of the deadline, and does not
    /// count against the module's concurrency. By default, a body has at most 1 MiB, and arrives whole.
    /// </summary>
    public long MaxBodyBytes { get; init; }

    /// <summary>
    /// With <see cref="MaxBodyBytes"/>, a request that has <c>Content-Range</c> or <c>Content-Encoding</c> is refused, unless the method
    /// implements that header and lists it here.
    /// </summary>
    public string[] BodyHeaders { get; init; } = [];

    /// <summary>One sentence for the OpenAPI document.</summary>
    public string Description { get; init; } = "";
}
