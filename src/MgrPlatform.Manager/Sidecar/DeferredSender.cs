using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Server;
using MgrPlatform.Messenger;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Passes commands to a sender that depends on the backend, and so is created after it.</summary>
internal sealed class DeferredSender<T>(Deferred<T> sender) : ICommandSender
    where T : class, ICommandSender
{
    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        sender.Value.SendAsync(target, command, input, cancellationToken);

    public void Log(ClusterLogEntry entry) => sender.Value.Log(entry);
}
