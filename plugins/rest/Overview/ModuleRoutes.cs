using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.History;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Overview;

/// <summary>The manager's modules: what they may do and did, what they cost, what they log, and their options.</summary>
internal static class ModuleRoutes
{
    private const string Root = RouteScope.Root + "/module";

    public static IEnumerable<RestRoute> Of(ClusterView cluster, HistoryRecorder history, TimeProvider time)
    {
        yield return new RestRoute("GET", Root, "List the modules, as 'module ls' does", async context =>
            await Responses.WriteAsync(context, await cluster.ModulesAsync(context.RequestAborted)));
        yield return new RestRoute("GET", RouteScope.Root + "/page", "The console pages of the loaded modules, by module", async context =>
        {
            var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
            var pages = features.ModulesWithPages.Select(module => KeyValuePair.Create(module, (JsonNode?)PagesOf(features, module)));
            await Responses.WriteAsync(context, new JsonObject(pages));
        });
        yield return new RestRoute("GET", Root + "/{name}", "A module's 'module info', routes, pages and address", async context =>
        {
            var info = JsonObject.Create(await AskAsync(context, new JsonObject { ["prefix"] = "module info" }))!;
            await AddFeaturesAsync(cluster, RouteScope.NameOf(context, "name"), info, context.RequestAborted);
            await Responses.WriteAsync(context, info);
        });
        yield return new RestRoute("GET", Root + "/{name}/schedule", "A module's schedules, as in 'module schedule ls'", async context =>
            await Responses.WriteAsync(context, await AskAsync(context, new JsonObject { ["prefix"] = "module schedule ls" })));
        yield return HistoryRoute.Of(Root + "/{name}/metric", "The metrics that a module declares, over time", async (context, seconds) =>
            history.Metrics.Describe(
                RouteScope.NameOf(context, "name"), await cluster.FindAsync(MetricHistory.DocumentName, context.RequestAborted) ?? default,
                time.GetUtcNow().ToUnixTimeSeconds(), seconds));
        yield return new RestRoute("GET", Root + "/{name}/action", "A module's action log, as 'module actions' shows it", async context =>
            await Responses.WriteAsync(
                context, await AskAsync(context, new JsonObject { ["prefix"] = "module actions", ["count"] = 500 })));
        yield return HistoryRoute.Of(Root + "/{name}/history", "A module's resource usage over time", context =>
            history.OfModule(RouteScope.NameOf(context, "name")));
        yield return new RestRoute("GET", Root + "/{name}/log", "Up to 500 of a module's latest log lines", async context =>
            await Responses.WriteAsync(context, await AskAsync(context, new JsonObject
            {
                ["prefix"] = "module logs", ["lines"] = 500, ["after"] = context.Request.Query["after"].FirstOrDefault("0"),
            })))
        {
            Query = new Dictionary<string, string> { ["after"] = "'next' from the previous response; returns only newer lines" },
        };
        yield return new RestRoute("GET", Root + "/{name}/option", "A module's options; text is masked for read-only keys", async context =>
        {
            var options = JsonArray.Create(await AskAsync(context, new JsonObject { ["prefix"] = "module options" }))!;
            foreach (var option in options.OfType<JsonObject>())
            {
                option["sensitive"] = SecretClassifier.MayBeSecret($"{option["name"]}");
            }

            if (Caller.Of(context).IsReadOnly)
            {
                ReadOnlyAccess.HideTextOptions(options);
            }

            await Responses.WriteAsync(context, options);
        });

        Task<JsonElement> AskAsync(HttpContext context, JsonObject command)
        {
            command["module"] = RouteScope.NameOf(context, "name");
            return cluster.AskAsync(CephTarget.Mgr, command, context.RequestAborted);
        }
    }

    private static JsonArray PagesOf(ModuleFeatures features, string module) =>
        new([.. features.PagesOf(module).Select(static page => JsonObject.Create(page))]);

    private static async Task AddFeaturesAsync(ClusterView cluster, string module, JsonObject info, CancellationToken cancellationToken)
    {
        var features = await ModuleFeatures.ReadAsync(cluster, cancellationToken);
        info["routes"] = new JsonArray([.. features.Routes.Where(route => route.Module == module).Select(static route => new JsonObject
        {
            ["method"] = route.Method, ["path"] = route.Path, ["desc"] = route.Description, ["perm"] = route.Permission,
        })]);
        info["pages"] = PagesOf(features, module);
        info["address"] = (await cluster.FindAsync("mgr_map", cancellationToken) ?? default).At("services").Text(module);
    }
}
