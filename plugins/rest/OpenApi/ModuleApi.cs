using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>A module's routes with their parameters and responses, as <c>module routes</c> prints them.</summary>
/// <param name="Schemas">The named schemas that the routes refer to.</param>
internal sealed record ModuleApi(string Name, string Version, List<ModuleFeatures.Route> Routes, JsonElement Schemas)
{
    /// <exception cref="ProblemException">The module is not running, or cannot describe its routes.</exception>
    public static async Task<ModuleApi> ReadAsync(ClusterView cluster, string module, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "module routes", ["module"] = module };
        var json = await cluster.AskAsync(CephTarget.Mgr, command, cancellationToken);
        var routes = json.Items("routes").Select(route => ModuleFeatures.Route.Of(module, route));
        return new ModuleApi(module, json.Text("version"), [.. routes], json.At("schemas"));
    }

    /// <summary>One module must not fail the cluster's document, so its routes then allow any request and response.</summary>
    public static Task<ModuleApi[]> ReadAllAsync(ClusterView cluster, ModuleFeatures features, CancellationToken cancellationToken) =>
        Task.WhenAll(features.Routes.GroupBy(static route => route.Module).Select(async routes =>
        {
            try
            {
                return await ReadAsync(cluster, routes.Key, cancellationToken);
            }
            catch (Exception error) when (error is ProblemException or ModuleCallException)
            {
                return new ModuleApi(routes.Key, "", [.. routes], default);
            }
        }));
}
