using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool;

/// <summary>Sends commands for another subcommand to the active manager of the cluster that <c>mgrp ceph</c> would use.</summary>
public static class ManagerQuery
{
    /// <param name="options">Connection options of <c>mgrp ceph</c>, such as <c>--conf FILE</c>.</param>
    /// <param name="timeout">The total time for connecting and for all commands.</param>
    /// <exception cref="CommandLineException">There is no cluster, or it does not respond in time.</exception>
    public static async Task<List<CommandResult>> SendAsync(
        string[] options, IEnumerable<JsonObject> commands, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var arguments = CephArguments.Parse(options, Environment.GetEnvironmentVariable(CephCommandLine.Variable));
        try
        {
            var choice = ClusterChoice.Make(arguments, Console.Error);
            if (choice.Connection is not { } connection)
            {
                var socket = ClusterConnection.Open(arguments, choice.Directory);
                return await SendEachAsync(commands, command => socket.SendAsync(command, default, limit.Token));
            }

            await using var cluster = await ConnectedCluster.ConnectAsync(connection, timeout, TextWriter.Null, limit.Token);
            var manager = new CommandTarget("mon-mgr", "");
            return await SendEachAsync(commands, command => cluster.SendAsync(manager, command, default, limit.Token));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandLineException($"the cluster did not respond within {timeout.TotalSeconds} s", ExitCode.Failure);
        }
    }

    private static async Task<List<CommandResult>> SendEachAsync(
        IEnumerable<JsonObject> commands, Func<JsonObject, Task<CommandResult>> send)
    {
        List<CommandResult> results = [];
        foreach (var command in commands)
        {
            results.Add(await send(command));
        }

        return results;
    }
}
