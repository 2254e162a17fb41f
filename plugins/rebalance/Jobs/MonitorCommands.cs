using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Sends many independent commands quickly.</summary>
internal static class MonitorCommands
{
    // The monitors commit commands that arrive together in one epoch. A module may have 256 calls in progress.
    private const int BatchSize = 224;

    /// <returns>The commands that have failed, with the monitors' message.</returns>
    public static async Task<List<(JsonObject Command, string Error)>> SendAsync(
        ModuleHost host, IEnumerable<JsonObject> commands, CancellationToken cancellationToken)
    {
        List<(JsonObject, string)> failures = [];
        foreach (var batch in commands.Chunk(BatchSize))
        {
            var replies = batch.Select(command => TrySendAsync(host, CephTarget.Mon, command, cancellationToken));
            foreach (var (command, reply) in batch.Zip(await Task.WhenAll(replies)))
            {
                if (!reply.IsSuccess)
                {
                    failures.Add((command, reply.Status));
                }
            }
        }

        return failures;
    }

    /// <summary>A change that observe mode holds back is a failed reply, whose message says how to allow changes.</summary>
    public static async Task<CommandReply> TrySendAsync(
        ModuleHost host, CephTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        try
        {
            return await host.SendCommandAsync(target, command, cancellationToken);
        }
        catch (ModuleCallException error) when (error.Errno == -ErrorCode.PermissionDenied)
        {
            return CommandReply.Failure(ErrorCode.PermissionDenied, error.Message);
        }
    }
}
