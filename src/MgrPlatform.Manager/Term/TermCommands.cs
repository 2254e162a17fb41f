using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Messenger;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Term;

/// <summary>The entry point for the commands of clients and of the admin socket. It also writes them to the audit log.</summary>
internal sealed class TermCommands(CommandDispatcher dispatcher, ManagerTellCommands tell, ClusterCommands sender, ClusterIdentity identity)
{
    private readonly CommandAudit _audit = new(line => sender.Log(new ClusterLogEntry("audit", "info", line)));
    private readonly AdminSocketBuiltins _builtins = new(() => identity.CephVersion, () => ManagerTellCommands.With(dispatcher.Table));

    public CommandDispatcher Dispatcher => dispatcher;

    /// <inheritdoc cref="CommandDispatcher.Table"/>
    public CommandTable Table => dispatcher.Table;

    /// <inheritdoc cref="CommandDispatcher.MarkSettled"/>
    public void MarkSettled() => dispatcher.MarkSettled();

    /// <inheritdoc cref="IDaemonServerOwner.ExecuteAsync"/>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken)
    {
        if (isTell && (tell.TryReply(_audit.Watch(request)) ?? _builtins.TryReply(request)) is { } reply)
        {
            return Task.FromResult(reply);
        }

        return tell.InFlight.Track(request, dispatcher.ExecuteAsync(_audit.Watch(request), cancellationToken));
    }
}
