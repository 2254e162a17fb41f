using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>The URLs at which the module <c>rest</c> serves the routes of other modules.</summary>
public static class RouteUrls
{
    public const string Server = ApiCaller.Server;

    /// <param name="address">The URI that <see cref="Server"/> has announced.</param>
    public static string BaseOf(string address, string module) => $"{address}api/v2/module/{module}/routes";

    /// <summary>A mount is listed once, with its OpenAPI document or its root.</summary>
    public static IEnumerable<(string Method, string Path)> List(ModuleDeclarations declarations) =>
        from route in declarations.All<RouteDeclaration>()
        where route.Mount is null || route.Method == "GET"
        select (route.Method, route.Mount is { } mount ? mount.OpenApi ?? mount.Prefix + "/" : route.Path);
}
