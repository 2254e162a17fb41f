using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool;

/// <summary>Handles commands without the monitors: an admin socket, or a module host in this process.</summary>
public interface ICommandEndpoint
{
    Task<CommandTable> DescribeAsync(CancellationToken cancellationToken);

    Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken);
}
