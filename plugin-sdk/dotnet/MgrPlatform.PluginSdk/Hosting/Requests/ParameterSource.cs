namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Where a parameter of a route gets its value.</summary>
internal enum ParameterSource
{
    /// <summary>The parameter is the RouteRequest or the CancellationToken.</summary>
    Context,
    Path,
    Query,
    Header,
    Body,

    /// <summary>The body as it was sent.</summary>
    Stream,
    Service,

    /// <summary>A source of ASP.NET Core that a route does not have, such as a form.</summary>
    Unsupported,
}
