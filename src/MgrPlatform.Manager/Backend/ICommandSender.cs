using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Backend;

/// <summary>Sends commands to monitors and daemons, and entries to the cluster log.</summary>
public interface ICommandSender
{
    Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken);

    /// <summary>Never blocks. Entries are dropped and counted if the monitors cannot keep up.</summary>
    void Log(ClusterLogEntry entry);
}
