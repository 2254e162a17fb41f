using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>Passes a command to the feature or the module that owns it.</summary>
internal sealed class CommandRouter(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleCommandTable commands, HostSignals signals)
{
    /// <param name="entry">From the command table; null when the command is not there.</param>
    public async Task<CommandResult> ExecuteAsync(CommandEntry? entry, CommandRequest request, CancellationToken cancellationToken)
    {
        var result = await RouteAsync(entry, request, cancellationToken);
        var status = modules.Find(entry?.Module ?? "")?.AdaptHints(result.Status) ?? env.Options.Hints.Adapt(result.Status);
        return result with { Status = status };
    }

    private async Task<CommandResult> RouteAsync(CommandEntry? entry, CommandRequest request, CancellationToken cancellationToken)
    {
        if (CommandShape.FindProblem(request.Command) is { } problem)
        {
            return CommandResult.Failure(Errno.Invalid, problem);
        }

        if (entry?.Owner == CommandTable.MissingOwner)
        {
            if (commands.IsTakingOver)
            {
                return CommandResult.Failure(Errno.TryAgain, "the manager is still loading its modules; try again in a moment");
            }

            entry = commands.Table.Find(request.Prefix); // Its module may have loaded since it was looked up.
        }

        if (entry?.Owner == CommandTable.MissingOwner
            || (entry is null && request.Prefix.Length > 0 && !commands.Missing.IsEmpty))
        {
            return CommandResult.Failure(Errno.NotSupported, MissingModule(request.Prefix));
        }

        if (entry is null)
        {
            return CommandMapCheck.Unknown(commands.Table, request.Command).Failure;
        }

        if (entry.Owner == CommandTable.HostOwner)
        {
            return await ExecuteBuiltInAsync(entry, request, cancellationToken);
        }

        if (modules.Find(entry.Owner) is not { } agent)
        {
            return CommandResult.Failure(Errno.NotSupported, $"module '{entry.Owner}' was removed");
        }

        signals.KeepPolling(); // Starting a program takes too little CPU time to raise an alarm.
        var execute = () => agent.ExecuteAsync(request, cancellationToken);
        foreach (var filter in features.CommandFilters)
        {
            var inner = execute;
            execute = () => filter(agent, inner);
        }

        return await execute();
    }

    /// <summary>The backend runs the manager's own commands, such as <c>pg stat</c>, and those that a sidecar does not have.</summary>
    public Task<CommandResult> ExecuteForModuleAsync(CommandRequest request, CancellationToken cancellationToken) =>
        CommandCatalog.Manager.Table.Find(request.Prefix) is null
        && (!env.Options.IsSidecar || commands.Table.Find(request.Prefix) is not null)
            ? ExecuteAsync(commands.Table.Find(request.Prefix), request, cancellationToken)
            : env.Backend.SendCommandAsync(new CommandTarget("mgr", ""), request.Command, request.Input, cancellationToken);

    private string MissingModule(string command) =>
        $"{CephPhrases.NoHandler(command)}: no module on mgr.{env.Backend.Identity.ManagerId} has the command '{command}'. "
            + $"Enabled but missing: {string.Join(", ", commands.Missing)}. "
            + (commands.Missing is [var only] ? $"The {Availability.ExplainMissing(only)}" : "See 'ceph health detail' for the remedy");

    private async Task<CommandResult> ExecuteBuiltInAsync(CommandEntry entry, CommandRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return CommandAdmission.Refuse(entry, request, out var bound)
                ?? await features.Commands[entry.Prefix](bound, cancellationToken);
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
        catch (ModuleCallException error) when (!cancellationToken.IsCancellationRequested)
        {
            return CommandResult.Failure(MonitorRequests.ErrnoOf(error), error.Message); // The monitors have refused a read or a write.
        }
    }
}
