using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Names the API key in the cluster's audit log. The monitors see only the manager, which sends the command.</summary>
internal sealed class AuditLog(ModuleHost host)
{
    /// <summary>Call it right before the command is sent.</summary>
    /// <exception cref="ProblemException">401: the key was deleted while the request's body was still arriving.</exception>
    public async Task RecordAsync(HttpContext context, string prefix)
    {
        var caller = Caller.Of(context);
        if (!caller.IsValid())
        {
            throw Gatekeeper.Unauthorized(context, "Access was revoked during this request.");
        }

        var sender = caller.Name.Length > 0 ? $"key '{caller.Name}'" : $"unauthenticated client {context.Connection.RemoteIpAddress}";
        await host.ClusterLogAsync(ClusterLogLevel.Info, $"rest: {sender} sends '{prefix}'", context.RequestAborted, "audit");
    }
}
