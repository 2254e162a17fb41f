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
            var replies = batch.Select(command => host.SendCommandAsync(CephTarget.Mon, command, cancellationToken).AsTask());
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
}
