using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>What the cluster must allow before data moves. Each failure names the command that fixes it.</summary>
internal static class Preconditions
{
    public static void RequireUpmaps(OsdMapDocument map)
    {
        // Release names are in alphabetical order.
        var release = map.RequireMinCompatClient;
        if (release == "unknown" || string.CompareOrdinal(release, "luminous") < 0)
        {
            throw new CommandException(
                ErrorCode.PermissionDenied,
                $"upmaps are not allowed while require_min_compat_client is '{release}'; check the clients with 'ceph features', "
                + "then run 'ceph osd set-require-min-compat-client luminous'");
        }
    }

    /// <param name="status">The reply to <c>balancer status</c>.</param>
    public static void RequireBalancerOff(CommandReply status)
    {
        if (-status.Code is ErrorCode.Invalid or ErrorCode.NotSupported)
        {
            return; // The active manager does not run a balancer.
        }

        if (!status.IsSuccess)
        {
            throw new CommandException(ErrorCode.TryAgain, $"cannot check that Ceph's balancer is off: {status.Status}");
        }

        var balancer = JsonElement.Parse(status.Output);
        if (balancer.GetProperty("active").GetBoolean() && !balancer.GetProperty("mode").ValueEquals("none"))
        {
            throw new CommandException(ErrorCode.Busy, "Ceph's balancer is on and would move the data back; run 'ceph balancer off'");
        }
    }

    public static async Task RequireAllAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        RequireUpmaps(await host.GetAsync<OsdMapDocument>(cancellationToken));
        var command = new JsonObject { ["prefix"] = "balancer status", ["format"] = "json" };
        RequireBalancerOff(await host.SendCommandAsync(CephTarget.Mgr, command, cancellationToken));
    }
}
