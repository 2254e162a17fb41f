using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>The URLs at which the module <c>rest</c> serves the routes of other modules.</summary>
public static class RouteUrls
{
    public const string Server = ApiCaller.Server;

    /// <param name="address">The URI that <see cref="Server"/> has announced.</param>
    public static string BaseOf(string address, string module) => $"{address}api/v2/module/{module}/routes";

    public static IEnumerable<(string Method, string Path)> List(ModuleDeclarations declarations) =>
        declarations.In(RouteDeclaration.Section).Cast<RouteDeclaration>().Select(static route => (route.Method, route.Path));
}
