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
        yield return new RestRoute("GET", Root, "List all cluster commands, or run the read-only command given by ?prefix=", context =>
            context.Request.Query.ContainsKey("prefix") ? RunAsync(context) : ListAsync(context))
        {
            Query = new Dictionary<string, string> { ["prefix"] = "command to run; pass its arguments as further parameters" },
        };
        yield return new RestRoute("POST", Root, "Run a cluster command; the body holds its prefix and arguments", RunAsync)
        {
            Body = Schemas.Object(
                ["prefix"], ("prefix", "string", "the command without arguments"), ("inbuf", "string", "input data, as with 'ceph -i'")),
        };

        async Task ListAsync(HttpContext context)
        {
            var ofMonitors = await new ClusterView(host).WaitForMonitorsAsync(monitors.ListAsync, context.RequestAborted);
            var all = (await modules.ListAsync(context.RequestAborted))
                .UnionBy(ofMonitors, static command => command.Prefix)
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

            var isForManager = modules.Has(prefix) || (await monitors.FindAsync(prefix, context.RequestAborted)).IsForManager;
            var catalog = isForManager ? modules : monitors;
            var command = await catalog.FindAsync(prefix, context.RequestAborted);
            return command.ReachesKeys
                ? throw new ProblemException(
                    StatusCodes.Status403Forbidden, $"'{prefix}' gives access to cephx keys or stored secrets; run it with the ceph CLI")
                : (catalog, command);
        });
    }

    private static JsonObject Describe(CommandDescription command)
    {
        var described = CommandRoutes.ToJson(command);
        described.Remove("path");
        described["shell_only"] = command.ReachesKeys || command.IsAdminOnly;
        return described;
    }
}
