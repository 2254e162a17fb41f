using System.Globalization;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Requests;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MgrPlatform.Plugins.Rest.Routes;

/// <summary>The services that all routes share, and the common response to a change request.</summary>
/// <param name="Cluster">The documents.</param>
/// <param name="Requests">Carries changes out.</param>
/// <param name="Stopping">Cancelled when the module stops.</param>
internal sealed record RouteScope(ClusterView Cluster, RequestLog Requests, AuditLog Audit, CancellationToken Stopping)
{
    public const string Root = "/api/v2";

    /// <summary>Responds with 202 and the request's ID, or with 304 if there is nothing to do.</summary>
    public async Task ChangeAsync(HttpContext context, ChangePlan plan)
    {
        if (plan.Commands.Count == 0)
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        (await ModuleFeatures.ReadAsync(Cluster, context.RequestAborted)).RequireActMode();
        Queue<AuditedCommand> audited = [];
        UserRequest request;
        try
        {
            foreach (var command in plan.Commands)
            {
                // These routes take only the settings of pools and OSDs, of which none is secret.
                var arguments = command.Select(static member => member.Key).Where(static name => name != "prefix");
                audited.Enqueue(await Audit.RecordAsync(context, AuditLog.Describe(command, arguments, isShown: static _ => true)));
                Caller.Of(context).Sign(command);
            }

            request = Requests.Submit(plan, audited, Stopping);
        }
        catch
        {
            await AuditedCommand.RecordUnsentAsync(audited);
            throw;
        }

        context.Response.Headers.Location = $"{Root}/request/{request.Id}";
        await Responses.WriteAsync(
            context, new System.Text.Json.Nodes.JsonObject { ["request_id"] = request.Id }, StatusCodes.Status202Accepted);
    }

    public static int IdOf(HttpContext context) => int.Parse((string)context.GetRouteValue("id")!, CultureInfo.InvariantCulture);

    public static string NameOf(HttpContext context, string parameter) => (string)context.GetRouteValue(parameter)!;
}
