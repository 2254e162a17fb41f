using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>Every command of the cluster: the monitors', the manager's own and the modules'.</summary>
internal static class ClusterCommandRoutes
{
    private const string Root = RouteScope.Root + "/cluster/command";

    public static IEnumerable<RestRoute> Of(CommandCatalog modules, ModuleHost host)
    {
        var monitors = new CommandCatalog(host, CephTarget.Mon);
        yield return new RestRoute("GET", Root, "All commands of the cluster; with ?prefix= runs one that only reads", context =>
            context.Request.Query.ContainsKey("prefix") ? RunAsync(context) : ListAsync(context))
        {
            Query = new Dictionary<string, string> { ["prefix"] = "the words of a command to run; its arguments are further parameters" },
        };
        yield return new RestRoute("POST", Root, "Run any command; its words and its arguments are the body", RunAsync)
        {
            Body = Schemas.Object(["prefix"], ("prefix", "string", "the command's words"), ("inbuf", "string", "what -i would pass")),
        };

        async Task ListAsync(HttpContext context)
        {
            var all = (await modules.ListAsync(context.RequestAborted))
                .UnionBy(await monitors.ListAsync(context.RequestAborted), static command => command.Prefix)
                .OrderBy(static command => command.Prefix, StringComparer.Ordinal);
            await Responses.WriteAsync(context, new JsonArray([.. all.Select(Describe)]));
        }

        Task RunAsync(HttpContext context) => CommandRoutes.RunAsync(host, context, $"{context.Request.Query["prefix"]}", async prefix =>
        {
            // The monitors list the manager's commands too, so the manager is asked first.
            if (!modules.Has(prefix) && !monitors.Has(prefix))
            {
                await modules.ListAsync(context.RequestAborted);
            }

            var (target, catalog) = modules.Has(prefix) ? (CephTarget.Mgr, modules) : (CephTarget.Mon, monitors);
            var command = await catalog.FindAsync(prefix, context.RequestAborted);
            return command.ReachesKeys
                ? throw new ProblemException(
                    StatusCodes.Status403Forbidden, $"'{prefix}' reaches the cluster's own keys: run it in a shell")
                : (target, command);
        });
    }

    private static JsonObject Describe(CommandDescription command)
    {
        var described = CommandRoutes.ToJson(command);
        described.Remove("path");
        described["shell_only"] = command.ReachesKeys;
        return described;
    }
}
