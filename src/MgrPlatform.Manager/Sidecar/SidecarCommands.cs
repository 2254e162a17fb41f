using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Decides whether the sidecar or the cluster handles a command. An operator's commands never go to the cluster.</summary>
internal sealed class SidecarCommands(IClusterSource source, LocalSettings settings, ModuleHost host, SidecarStatus status) : ICommandSender
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);
    private static readonly string[] StatusCommands = ["status", "health", "mgr services"];
    private static readonly string[] SettingCommands =
        ["config set", "config get", "config rm", "config-key rm", "mgr module enable", "mgr module disable"];

    // In a manager, such a command would come back through a monitor, which cannot relay administrative commands.
    private static readonly CommandCaller Relayed = new("mon.", static asked => asked.Permission != CommandPermission.Everything);

    public CommandTable Table => BuiltIn.Or(host.Commands);

    private static CommandTable BuiltIn => field ??= CommandTable.Empty
        .With(CommandTable.ClusterOwner, StatusCommands.Concat(SettingCommands).Select(static prefix => CommandCatalog.Monitor[prefix]))
        .Table;

    /// <summary>Handles an operator's command.</summary>
    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        if (StatusCommands.Contains(request.Prefix))
        {
            return await status.ExecuteAsync(request, cancellationToken);
        }

        if (SettingCommands.Contains(request.Prefix))
        {
            return CommandAdmission.Refuse(BuiltIn.Find(request.Prefix)!, request, out var admitted)
                ?? await ChangeSettingAsync(admitted, cancellationToken);
        }

        if (host.Commands.Find(request.Prefix) is { } entry && host.IsStarting(entry))
        {
            await WaitAsync(limit => host.WhenArrivedAsync(entry, limit), cancellationToken);
        }

        var module = host.Commands.Find(request.Prefix)?.Owner ?? "";
        var missed = await host.DeliverFirstNotificationsAsync(module, source.Has, cancellationToken);
        var result = await host.ExecuteAsync(request, cancellationToken);
        if (missed.Count > 0)
        {
            var types = string.Join(", ", missed);
            result = Warn(result, $"module {module} has handled no notification of {types}, so its reply may lack that data");
        }

        if (source.StaleReason is not { } reason)
        {
            return result;
        }

        // A script relies on this exit code, and old data proves nothing. The level 'unsafe' accepts an incomplete result.
        return result.IsSuccess && $"{request.Command["fail_on"]}" is "incomplete" or "critical" or "warning" or "info"
            ? result with { Code = -Errno.Canceled, Status = $"the result is incomplete: {SidecarHealth.StaleMessage(reason)}" }
            : Warn(result, SidecarHealth.StaleMessage(reason));
    }

    /// <summary>Handles a command of the module host, or one of a module that has passed the host's checks.</summary>
    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var request = new CommandRequest(command, input, Relayed);
        if (target is not (("mon", "") or ("mgr", _)))
        {
            return await source.SendAsync(target, command, input, cancellationToken);
        }

        return request.Prefix switch
        {
            CommandDescriptions.Prefix => await DescribeAsync(target, command, cancellationToken),
            "health" => await status.ExecuteAsync(request, cancellationToken),
            _ when settings.Owns(command) => await settings.SendAsync(target, command, input, cancellationToken),
            var prefix when IsOfHost(prefix) => await host.ExecuteAsync(request, cancellationToken),
            _ => await source.SendAsync(target, command, input, cancellationToken),
        };
    }

    public void Log(ClusterLogEntry entry) => settings.Log(entry);

    private static CommandResult Warn(CommandResult result, string warning) =>
        result.IsSuccess ? result with { Status = $"{result.Status.TrimEnd()}\nwarning: {warning}".TrimStart() } : result;

    /// <summary>After the timeout, the host replies from its current state.</summary>
    private static async Task WaitAsync(Func<CancellationToken, Task> wait, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StartTimeout);
        await wait(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A module must not be able to intercept the monitor commands of other modules by declaring them.
    private bool IsOfHost(string prefix) => host.Commands.Find(prefix) is not null && CommandCatalog.Monitor.Table.Find(prefix) is null;

    /// <summary>The next line of a script may use the module that this one enables.</summary>
    private async Task<CommandResult> ChangeSettingAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var result = await settings.SendAsync(new CommandTarget("mon", ""), request.Command, request.Input, cancellationToken);
        if (result.IsSuccess && request.Prefix == "mgr module enable")
        {
            await WaitAsync(host.WhenSettledAsync, cancellationToken);
        }

        return request.Prefix == "mgr module disable" && host.WarnOfDependents($"{request.Command["module"]}") is { } warning
            ? Warn(result, warning)
            : result;
    }

    private async Task<CommandResult> DescribeAsync(CommandTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        var table = CommandCatalog.Manager.Table.Or(host.Commands);
        if (target.Type == "mon" && source.StaleReason is null
            && await source.SendAsync(target, command, default, cancellationToken) is { IsSuccess: true } reply)
        {
            return CommandDescriptions.Reply(CommandDescriptions.FromJson(JsonElement.Parse(reply.Output.Span)).Table.Or(table));
        }

        return CommandDescriptions.Reply(target.Type == "mon" ? CommandCatalog.Monitor.Table.Or(table) : table);
    }
}
