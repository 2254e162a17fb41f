using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>Finds a module in the cluster's manager, and in the cluster's sidecars on this host that this user can reach.</summary>
/// <param name="client">It has subscribed to the manager map.</param>
internal sealed class RunningModuleFinder(ClusterClient client, LocalSidecar[] sidecars, CephArguments arguments, string module)
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(10);

    public static bool MayRunInManager(ClusterClient client, string module) => client.Monitors.Maps.MgrMap is not { } map
        || map.Modules.Concat(map.AlwaysOnModules.Values.SelectMany(static names => names)).Contains(module);

    public async Task<RunningModule[]> FindAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RunningModule.QueryTimeout);
        var inSidecars = sidecars.Where(sidecar => sidecar.MayRun(module))
            .Select(sidecar => sidecar.Modules is null ? Task.FromResult(sidecar.Endpoint) : DescribeAsync(sidecar.Endpoint, limit.Token));
        var found = await Task.WhenAll(MayRunInManager(client, module) ? inSidecars.Prepend(FindInManagerAsync(limit.Token)) : inSidecars);
        cancellationToken.ThrowIfCancellationRequested();
        return found;
    }

    private async Task<RunningModule> FindInManagerAsync(CancellationToken limit)
    {
        var running = new RunningModule(
            "the manager",
            ShellWords.Join(["mgrp", "ceph", .. arguments.ClusterOptions()]),
            (command, input, token) => client.Manager.CommandAsync(command.ToJsonString(), input, CommandTimeout, token));
        return client.Monitors.Maps.MgrMap is { Available: true } ? await DescribeAsync(running, limit) : running;
    }

    private async Task<RunningModule> DescribeAsync(RunningModule running, CancellationToken limit)
    {
        try
        {
            var info = await running.ReadInfoAsync(module, limit);
            var list = await running.QueryAsync(new JsonObject { ["prefix"] = "module job ls", ["module"] = module }, limit);
            if (list is not JsonArray jobs)
            {
                return running;
            }

            return running with
            {
                HasState = jobs.Count > 0 || info.StoreKeys > 0,
                MayHaveUnfinishedJobs = jobs.Any(static job => $"{job?["finished"]}" != "true"),
                IsResponsive = info.State == "running",
            };
        }
        catch (CommandException error) when (error.Errno is Errno.Invalid or Errno.NotSupported or Errno.NotFound)
        {
            return running with { MayHaveUnfinishedJobs = false }; // This is ceph-mgr, or a manager that lacks the module.
        }
        catch (Exception error) when (RunningModule.IsQueryFailure(error))
        {
            return running;
        }
    }
}
