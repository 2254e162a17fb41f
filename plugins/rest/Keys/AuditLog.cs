using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Names the API key in the cluster's audit log. The monitors see only the manager, which sends the command.</summary>
internal sealed class AuditLog(ModuleHost host)
{
    /// <summary>The client of a request, as the audit log names it.</summary>
    public static string NameOf(HttpContext context) =>
        Caller.Of(context).Name is { Length: > 0 } name ? $"key '{name}'" : $"unauthenticated client {context.Connection.RemoteIpAddress}";

    /// <exception cref="ProblemException">401: the key was deleted while the request's body was still arriving.</exception>
    public static void RequireValidKey(HttpContext context)
    {
        if (!Caller.Of(context).IsValid())
        {
            throw Gatekeeper.Unauthorized(context, "Access was revoked during this request.");
        }
    }

    /// <summary>Call it right before the command is sent.</summary>
    /// <inheritdoc cref="RequireValidKey" path="/exception"/>
    public async Task RecordAsync(HttpContext context, string prefix)
    {
        RequireValidKey(context);
        await host.ClusterLogAsync(ClusterLogLevel.Info, $"rest: {NameOf(context)} sends '{prefix}'", context.RequestAborted, "audit");
    }
}
