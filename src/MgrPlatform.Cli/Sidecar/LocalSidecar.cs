using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>A sidecar on this host that this user can reach. One that has not responded may belong to any cluster.</summary>
/// <param name="Endpoint">It stands for any of the sidecar's modules.</param>
/// <param name="Modules">The enabled modules; null if the sidecar has not responded.</param>
/// <param name="Options">Null if the sidecar has not responded.</param>
internal sealed record LocalSidecar(RunningModule Endpoint, string[]? Modules = null, ClusterOptions? Options = null)
{
    public static async Task<LocalSidecar[]> FindAsync(ClusterClient client, CancellationToken cancellationToken)
    {
        var fsid = $"{client.Monitors.Maps.MonMap!.Fsid}";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RunningModule.QueryTimeout);
        var found = await Task.WhenAll(DirectoryPointers.FindSidecars(fsid).Select(path => DescribeAsync(path, fsid, limit.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return [.. found.OfType<LocalSidecar>()];
    }

    public bool MayRun(string module) => Modules?.Contains(module) ?? true;

    private static async Task<LocalSidecar?> DescribeAsync(string directory, string fsid, CancellationToken limit)
    {
        var socket = new AdminSocketClient(new ClusterDirectory(directory).SidecarSocket);
        var program = CommandHints.ForSidecar(directory).Program;
        var sidecar = new LocalSidecar(new RunningModule($"the sidecar in {directory}", program, socket.SendAsync));
        try
        {
            var status = await sidecar.Endpoint.QueryAsync(new JsonObject { ["prefix"] = "status" }, limit);
            if (status?["modules"] is not JsonArray names || $"{status["fsid"]}" != fsid)
            {
                return null;
            }

            sidecar = sidecar with { Modules = [.. names.Select(static name => $"{name}")] };
            var options = await sidecar.Endpoint.QueryAsync(new JsonObject { ["prefix"] = "config get", ["who"] = "mgr" }, limit);
            return options is JsonObject values ? sidecar with { Options = ClusterOptions.OfSidecar(values) } : sidecar;
        }
        catch (Exception error) when (RunningModule.IsQueryFailure(error))
        {
            // A sidecar that is stopped, or that belongs to another user, refuses the connection.
            return error is IOException && !limit.IsCancellationRequested && sidecar.Modules is null ? null : sidecar;
        }
    }
}
