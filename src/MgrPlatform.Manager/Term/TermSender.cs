using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Term;

/// <summary>Routes a module's command to this manager or to another daemon.</summary>
/// <param name="dispatcher">Deferred, because it depends on the modules that send the commands.</param>
internal sealed class TermSender(ClusterCommands cluster, Deferred<CommandDispatcher> dispatcher) : ICommandSender
{
    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        if (target.Type != "mgr")
        {
            return await cluster.SendAsync(target, command, input, cancellationToken);
        }

        // The command runs in this term, so the changes that it sends to other daemons still pass the fence.
        return await dispatcher.Value.ExecuteAsync(new CommandRequest(command, input, CommandCaller.Local), cancellationToken);
    }

    public void Log(ClusterLogEntry entry) => cluster.Log(entry);
}
