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
/// <param name="findOwnProblem">Why this module ignores the value of one of its options, given the name and the value; or null.</param>
internal sealed class ModuleRoutes(
    ClusterView cluster, HistoryRecorder history, TimeProvider time, Func<string, string, string?> findOwnProblem)
{
    private const string Root = RouteScope.Root + "/module";
    private const int MaxLines = 500;

    private static readonly string[] MountMembers = ["mount", "openapi"];

    public IEnumerable<RestRoute> Routes =>
    [
        new("GET", Root, "List the modules, as 'module ls' does", ListModulesAsync),
        new("GET", RouteScope.Root + "/page", "The console pages of the loaded modules, by module", ListPagesAsync),
        new("GET", Root + "/{name}", "A module's 'module info', routes, pages and address", DescribeModuleAsync),
        new("GET", Root + "/{name}/schedule", "A module's schedules, as in 'module schedule ls'", ListSchedulesAsync),
        HistoryRoute.Of(Root + "/{name}/metric", "The metrics that a module declares, over time", ReadMetricsAsync),
        new("GET", Root + "/{name}/action", "A module's action log, as 'module actions' shows it", ListActionsAsync),
        HistoryRoute.Of(Root + "/{name}/history", "A module's resource usage over time", FindUsage),
        new("GET", Root + "/{name}/log", $"Up to {MaxLines} of a module's latest log lines", ReadLogAsync)
        {
            Query = new Dictionary<string, string> { ["after"] = "'next' from the previous response; returns only newer lines" },
        },
        new("GET", Root + "/{name}/option", "A module's options; text is masked for read-only keys", ListOptionsAsync),
    ];

    private static string ModuleOf(HttpContext context) => RouteScope.NameOf(context, "name");

    private static JsonArray PagesOf(ModuleFeatures features, string module) =>
        new([.. features.PagesOf(module).Select(static page => JsonObject.Create(page))]);

    private static JsonObject Describe(ModuleFeatures.Route route)
    {
        var json = new JsonObject
        {
            ["method"] = route.Method, ["path"] = route.Path, ["desc"] = route.Description, ["perm"] = route.Permission,
        };
        foreach (var member in MountMembers.Where(member => route.Json.TryGetProperty(member, out _)))
        {
            json[member] = route.Json.Text(member);
        }

        return json;
    }

    private async Task ListModulesAsync(HttpContext context) =>
        await Responses.WriteAsync(context, await cluster.ModulesAsync(context.RequestAborted));

    private async Task ListPagesAsync(HttpContext context)
    {
        var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
        var pages = features.ModulesWithPages.Select(module => KeyValuePair.Create(module, (JsonNode?)PagesOf(features, module)));
        await Responses.WriteAsync(context, new JsonObject(pages));
    }

    private async Task DescribeModuleAsync(HttpContext context)
    {
        var module = ModuleOf(context);
        var info = JsonObject.Create(await AskAsync(context, new JsonObject { ["prefix"] = "module info" }))!;
        var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
        info["routes"] = new JsonArray([.. features.Routes.Where(route => route.Module == module).Select(Describe)]);
        info["pages"] = PagesOf(features, module);
        info["address"] = (await cluster.FindAsync("mgr_map", context.RequestAborted) ?? default).At("services").Text(module);
        await Responses.WriteAsync(context, info);
    }

    private Task ListSchedulesAsync(HttpContext context) => RelayAsync(context, new JsonObject { ["prefix"] = "module schedule ls" });

    private async Task<JsonNode> ReadMetricsAsync(HttpContext context, int seconds)
    {
        var declared = await cluster.FindAsync(MetricHistory.DocumentName, context.RequestAborted) ?? default;
        return history.Metrics.Describe(ModuleOf(context), declared, time.GetUtcNow().ToUnixTimeSeconds(), seconds);
    }

    private Task ListActionsAsync(HttpContext context) =>
        RelayAsync(context, new JsonObject { ["prefix"] = "module actions", ["count"] = MaxLines });

    private TimeSeries FindUsage(HttpContext context) => history.OfModule(ModuleOf(context));

    private Task ReadLogAsync(HttpContext context)
    {
        var after = context.Request.Query["after"].FirstOrDefault("0");
        return RelayAsync(context, new JsonObject { ["prefix"] = "module logs", ["lines"] = MaxLines, ["after"] = after });
    }

    private async Task ListOptionsAsync(HttpContext context)
    {
        var options = JsonArray.Create(await AskAsync(context, new JsonObject { ["prefix"] = "module options" }))!;
        if (ModuleOf(context) == ModuleFeatures.OwnName)
        {
            foreach (var option in options.OfType<JsonObject>())
            {
                option["problem"] ??= findOwnProblem($"{option["name"]}", $"{option["value"]}");
            }
        }

        if (Caller.Of(context).IsReadOnly)
        {
            ReadOnlyAccess.HideTextOptions(options);
        }

        await Responses.WriteAsync(context, options);
    }

    private async Task RelayAsync(HttpContext context, JsonObject command) =>
        await Responses.WriteAsync(context, await AskAsync(context, command));

    /// <summary>Sends a command of the host about the module that the path names.</summary>
    private Task<JsonElement> AskAsync(HttpContext context, JsonObject command)
    {
        command["module"] = ModuleOf(context);
        return cluster.AskAsync(CephTarget.Mgr, command, context.RequestAborted);
    }
}
