using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>Finds a module in the cluster's manager, and in the cluster's sidecars on this host that this user can reach.</summary>
/// <param name="client">It has subscribed to the manager map.</param>
internal sealed class RunningModuleFinder(ClusterClient client, CephArguments arguments, string module)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(10);

    private string Fsid => $"{client.Monitors.Maps.MonMap!.Fsid}";

    public async Task<RunningModule[]> FindAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(QueryTimeout);
        var sidecars = DirectoryPointers.FindSidecars(Fsid).Select(path => FindInSidecarAsync(path, limit.Token));
        var found = await Task.WhenAll(sidecars.Prepend(FindInManagerAsync(limit.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return [.. found.OfType<RunningModule>()];
    }

    private static async Task<JsonNode?> QueryAsync(RunningModule running, JsonObject command, CancellationToken limit)
    {
        command["format"] = "json";
        var reply = await running.SendAsync(command, default, limit);
        return reply.IsSuccess ? JsonNode.Parse(reply.Output.Span) : throw new CommandException(-reply.Code, reply.Status);
    }

    private static bool IsQueryFailure(Exception error) =>
        error is OperationCanceledException or JsonException or CommandException or ClientException or IOException;

    private async Task<RunningModule?> FindInManagerAsync(CancellationToken limit)
    {
        var map = client.Monitors.Maps.MgrMap;
        if (map is not null && !map.Modules.Concat(map.AlwaysOnModules.Values.SelectMany(static names => names)).Contains(module))
        {
            return null;
        }

        var running = new RunningModule(
            "the manager",
            ShellWords.Join(["mgrp", "ceph", .. arguments.ClusterOptions()]),
            (command, input, token) => client.Manager.CommandAsync(command.ToJsonString(), input, CommandTimeout, token));
        return map is { Available: true } ? await DescribeAsync(running, limit) : running;
    }

    private async Task<RunningModule?> FindInSidecarAsync(string directory, CancellationToken limit)
    {
        var socket = new AdminSocketClient(new ClusterDirectory(directory).SidecarSocket);
        var running = new RunningModule($"the sidecar in {directory}", CommandHints.ForSidecar(directory).Program, socket.SendAsync);
        try
        {
            var status = await QueryAsync(running, new JsonObject { ["prefix"] = "status" }, limit);
            var isEnabled = status?["modules"] is JsonArray names && names.Any(name => $"{name}" == module);
            return isEnabled && $"{status!["fsid"]}" == Fsid ? await DescribeAsync(running, limit) : null;
        }
        catch (Exception error) when (IsQueryFailure(error))
        {
            // A sidecar that is stopped, or that belongs to another user, refuses the connection.
            return error is IOException && !limit.IsCancellationRequested ? null : running;
        }
    }

    private async Task<RunningModule> DescribeAsync(RunningModule running, CancellationToken limit)
    {
        try
        {
            var info = await QueryAsync(running, new JsonObject { ["prefix"] = "module info", ["module"] = module }, limit);
            var list = await QueryAsync(running, new JsonObject { ["prefix"] = "module job ls", ["module"] = module }, limit);
            if (info is not JsonObject || list is not JsonArray jobs)
            {
                return running;
            }

            return running with
            {
                HasState = jobs.Count > 0 || $"{info["store_keys"]}" != "0",
                MayHaveUnfinishedJobs = jobs.Any(static job => $"{job?["finished"]}" != "true"),
                IsResponsive = $"{info["state"]}" == "running",
            };
        }
        catch (CommandException error) when (error.Errno is Errno.Invalid or Errno.NotSupported or Errno.NotFound)
        {
            return running with { MayHaveUnfinishedJobs = false }; // This is ceph-mgr, or a manager that lacks the module.
        }
        catch (Exception error) when (IsQueryFailure(error))
        {
            return running;
        }
    }
}
