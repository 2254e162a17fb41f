using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>The OpenAPI document of one module. A key for that module sees only the routes that it can call.</summary>
internal static class ModuleDocumentRoute
{
    public static RestRoute Of(ClusterView cluster) => new(
        "GET", RouteScope.Root + "/module/{name}/openapi.json", "The OpenAPI document of a module's routes", async context =>
        {
            var module = RouteScope.NameOf(context, "name");
            var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
            if (!features.Routes.Any(route => route.Module == module))
            {
                throw ProblemException.NotFound($"there is no enabled module '{module}' that has routes");
            }

            var api = await ReadAsync(cluster, module, features, context.RequestAborted);
            var scope = Caller.Of(context).Scope;
            var allowed = api.Routes.FindAll(route => scope is null || scope.Allows(route));
            await Responses.WriteAsync(context, OpenApiDocument.OfModule(api with { Routes = allowed }));
        });

    /// <summary>The host's message is replaced, because why a module does not run can quote anything that the module knows.</summary>
    private static async Task<ModuleApi> ReadAsync(
        ClusterView cluster, string module, ModuleFeatures features, CancellationToken cancellationToken)
    {
        try
        {
            return await ModuleApi.ReadAsync(cluster, module, cancellationToken);
        }
        catch (ProblemException failed)
        {
            var detail = failed.Status == StatusCodes.Status503ServiceUnavailable
                ? $"module '{module}' is not running or is busy; retry later"
                : $"module '{module}' cannot describe its routes; for details, run: {features.PublicCli} module routes {module}";
            throw new ProblemException(failed.Status, detail, failed.Errno);
        }
    }
}
