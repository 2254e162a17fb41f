using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Sends a sidecar's commands to the cluster with the client's key.</summary>
/// <param name="sessions">Null if the process is too short-lived for the key's capabilities to change.</param>
internal sealed class ClientCommands(ClusterClient client, ClusterState state, RenewedSessions? sessions = null)
{
    public const string NeededCaps = "the key needs the capabilities mon 'allow r' mgr 'allow r'";
    public const string NoManager = "no manager is active";

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(15); // Below the default deadline of a module's command.

    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var result = await RouteAsync(target, command, input, CommandTimeout, cancellationToken);
        if (result.IsSuccess && target.Type == "mon")
        {
            await ClusterCommands.WaitForOsdMapAsync(command, client.Monitors, state, cancellationToken);
        }

        return result;
    }

    /// <summary>Sends one of the sidecar's own commands, which only read.</summary>
    /// <exception cref="CommandException">It failed.</exception>
    public async Task<ReadOnlyMemory<byte>> QueryAsync(JsonObject command)
    {
        if (IsForManager(command) && state.MgrMap is { Available: false })
        {
            throw new CommandException(Errno.TryAgain, NoManager);
        }

        var result = await RouteAsync(new CommandTarget("mon", ""), command, default, QueryTimeout, CancellationToken.None);
        var reason = -result.Code is Errno.AccessDenied or Errno.PermissionDenied ? $"access denied; {NeededCaps}" : result.Status;
        return result.IsSuccess ? result.Output : throw new CommandException(-result.Code, $"'{command["prefix"]}' failed: {reason}");
    }

    private static bool IsForManager(JsonObject command)
    {
        var prefix = $"{command["prefix"]}";
        return prefix != CommandDescriptions.Prefix && CommandCatalog.Manager.Table.Find(prefix) is not null;
    }

    /// <summary>A command that fails with EACCES for another reason may have had effects, so it must not be sent again.</summary>
    private static bool LacksCaps(CommandTarget target, CommandResult result) =>
        result.Code == -Errno.AccessDenied && (target.IsDaemon || result.Status.StartsWith("access denied", StringComparison.Ordinal));

    private Task<CommandResult> RouteAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var kind = $"{target.Type} {target.IsDaemon} {command["prefix"]}";
        return sessions?.SendAsync(kind, SendWithAsync, result => LacksCaps(target, result), cancellationToken) ?? SendWithAsync(client);

        Task<CommandResult> SendWithAsync(ClusterClient sender) => DeliverAsync(sender, target, command, input, timeout, cancellationToken);
    }

    private static async Task<CommandResult> DeliverAsync(
        ClusterClient client, CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var text = CommandEncoder.Encode(command);
        try
        {
            return target switch
            {
                ("mon", "") when !IsForManager(command) => await client.Monitors.CommandAsync(text, input, timeout, cancellationToken),
                ("mon", "") or ("mgr", _) => await client.Manager.CommandAsync(text, input, timeout, cancellationToken),
                ("mon", var id) => await client.Daemons.TellMonitorAsync(id, text, input, timeout, cancellationToken),
                ("mds", var id) => await client.Daemons.TellMdsAsync(id, text, input, timeout, cancellationToken),
                ("osd", var id) when int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd) =>
                    await client.Daemons.TellOsdAsync(osd, text, input, timeout, cancellationToken),
                _ => CommandResult.Failure(Errno.Invalid, $"cannot send a command to '{target.Type}.{target.Id}': no such daemon"),
            };
        }
        catch (ClientException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }
}
