namespace MgrPlatform.PluginSdk;

/// <summary>
/// Serves an ASP.NET Core application below a path of the module's routes, without a port. The method takes a
/// <c>WebApplicationBuilder</c>, and returns the <c>WebApplication</c> that it has built from it, or a task of that. It must not run the
/// application. The module needs its own process, so its manifest must not set <c>shared</c> or <c>host</c> isolation.
/// <para>The method is called when the module starts on the active manager, and requests wait until the application has started. If it
/// fails to start or stops itself, the module is restarted. The application is stopped before the module's <c>ShutdownAsync</c>, and gets
/// half of the shutdown timeout for that.</para>
/// <para><c>HttpContext.User</c> is the API key. Its name is the caller, and its role is <c>full</c>, <c>read_only</c>, <c>module</c> or
/// <c>module_admin</c>. A request that fails an authorization policy gets status 403.</para>
/// <para>The application's services include the module, its <see cref="ModuleHost"/>, and the options that its <c>ConfigureServices</c>
/// method adds with <c>AddModuleOptions</c>. The content root is the module's folder, the environment is <c>Production</c>, and the log
/// is the module's log.</para>
/// </summary>
/// <param name="path">The path, which has no parameters: <c>/app</c>, or <c>/</c>.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ModuleMountAttribute(string path) : Attribute
{
    /// <summary>The path, which has no parameters.</summary>
    public string Path { get; } = path;

    /// <summary>What the API key needs for GET and HEAD: <c>r</c>, which is the default, <c>rw</c> or <c>admin</c>.</summary>
    public string? ReadPermission { get; init; }

    /// <summary>What the API key needs for all other methods. The default is <c>rw</c>.</summary>
    public string? WritePermission { get; init; }

    /// <summary>The largest body of a request. The default is 1 MiB.</summary>
    public long MaxBodyBytes { get; init; }

    /// <summary>
    /// A request that has <c>Content-Range</c> or <c>Content-Encoding</c> is refused, unless the application implements that header and
    /// lists it here.
    /// </summary>
    public string[] BodyHeaders { get; init; } = [];

    /// <summary>The path of the application's own OpenAPI document, below the mount: <c>/openapi/v1.json</c>.</summary>
    public string? OpenApi { get; init; }

    /// <summary>One sentence about the application.</summary>
    public string Description { get; init; } = "";
}
