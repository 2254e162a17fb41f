using System.Text.Json.Nodes;
using MgrPlatform.Commands;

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
        try
        {
            await using var connection = await HostConnection.OpenAsync(options, timeout, limit.Token);
            List<CommandResult> results = [];
            foreach (var command in commands)
            {
                results.Add(await connection.SendAsync(command, default, limit.Token));
            }

            return results;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandLineException($"the cluster did not respond within {timeout.TotalSeconds} s", ExitCode.Failure);
        }
    }
}
