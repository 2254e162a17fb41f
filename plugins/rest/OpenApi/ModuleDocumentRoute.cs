using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>The OpenAPI document of one module. A key for that module sees only the routes that it can call.</summary>
internal static class ModuleDocumentRoute
{
    public static RestRoute Of(ClusterView cluster) => new(
        "GET", RouteScope.Root + "/module/{name}/openapi.json", "The OpenAPI document of a module's routes", async context =>
        {
            var module = RouteScope.NameOf(context, "name");
            var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
            var routes = features.Routes.Where(route => route.Module == module).ToList();
            if (routes.Count == 0)
            {
                throw ProblemException.NotFound($"there is no enabled module '{module}' that has routes");
            }

            var scope = Caller.Of(context).Scope;
            var allowed = routes.Where(route => scope is null || scope.Allows(route));
            await Responses.WriteAsync(context, OpenApiDocument.Of(routes: [], commands: [], allowed, $"Module {module}"));
        });
}
