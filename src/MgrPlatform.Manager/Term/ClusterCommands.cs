using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Daemons;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Term;

/// <summary>Sends the commands of modules and of the manager to other daemons. All of them pass the fence.</summary>
internal sealed class ClusterCommands(MonitorClient monitors, DaemonClient daemons, ClusterState state, TermFence fence) : ICommandSender
{
    // A compaction takes many minutes, and ceph-mgr's modules wait for it. This timeout only cleans up abandoned commands.
    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);
    private static readonly TimeSpan MapTimeout = TimeSpan.FromSeconds(10);
    private static readonly CommandTarget Monitors = new("mon", "");

    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        return target.Type switch
        {
            "mon" when target.Id.Length == 0 => await AskMonitorsAsync(command, input, Limit, cancellationToken),
            "mon" => await TellAsync((text, token) => daemons.TellMonitorAsync(target.Id, text, input, Limit, token)),
            "osd" when int.TryParse(target.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd) =>
                await TellAsync((text, token) => daemons.TellOsdAsync(osd, text, input, Limit, token)),
            "mds" => await TellAsync((text, token) => daemons.TellMdsAsync(target.Id, text, input, Limit, token)),
            _ => CommandResult.Failure(Errno.Invalid, $"cannot send a command to '{target.Type}.{target.Id}': no such daemon"),
        };

        Task<CommandResult> TellAsync(Func<string, CancellationToken, Task<CommandResult>> tell) =>
            fence.SendAsync(target, command, Limit, tell, cancellationToken);
    }

    /// <summary>Sends one of the manager's own commands to the monitors.</summary>
    public Task<CommandResult> SendOwnAsync(string command, CancellationToken cancellationToken) =>
        SendToMonitorsAsync(JsonNode.Parse(command)!.AsObject(), default, monitors.Options.CommandLimitTime, cancellationToken);

    /// <summary>Sends the change of a built-in command, and waits for its OSD map, so that the client's next command sees it.</summary>
    public Task<CommandResult> SendForClientAsync(string command, CancellationToken cancellationToken) =>
        AskMonitorsAsync(JsonNode.Parse(command)!.AsObject(), default, monitors.Options.CommandLimitTime, cancellationToken);

    /// <inheritdoc cref="TermFence.SendOrdersAsync"/>
    public Task<CommandResult> SendOrdersAsync(Action send, CancellationToken cancellationToken) =>
        fence.SendOrdersAsync(send, monitors.Options.CommandLimitTime, cancellationToken);

    /// <summary>Waits after a command for the monitors' current OSD map, so that a module sees a pool that it just created.</summary>
    public static async Task WaitForOsdMapAsync(
        JsonObject command, MonitorClient monitors, ClusterState state, CancellationToken cancellationToken)
    {
        if (command["prefix"]?.ToString().Split(' ')[0] is "osd" or "fs" or "mds" or "pg")
        {
            try
            {
                var (newest, _) = await monitors.GetVersionAsync("osdmap", MapTimeout, cancellationToken);
                await state.WhenOsdMapAsync(newest).WaitAsync(MapTimeout, cancellationToken);
            }
            catch (Exception error) when (error is TimeoutException or ClientException)
            {
                // The command has still been executed, and its sender must get the result.
            }
        }
    }

    public void Log(ClusterLogEntry entry)
    {
        var sent = monitors.LogAsync(LogEntries.LevelOf(entry), entry.Channel, entry.Message, entry.Module);
        if (!sent.IsCompleted)
        {
            sent.AsTask(); // The client's queue is full. The entry is queued when there is room, or dropped when the client closes.
        }
    }

    private Task<CommandResult> SendToMonitorsAsync(
        JsonObject command, ReadOnlyMemory<byte> input, TimeSpan timeout, CancellationToken cancellationToken) =>
        fence.SendAsync(Monitors, command, timeout, (text, token) => monitors.CommandAsync(text, input, timeout, token), cancellationToken);

    private async Task<CommandResult> AskMonitorsAsync(
        JsonObject command, ReadOnlyMemory<byte> input, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var result = await SendToMonitorsAsync(command, input, timeout, cancellationToken);
        if (result.IsSuccess)
        {
            await WaitForOsdMapAsync(command, monitors, state, cancellationToken);
        }

        return result;
    }
}
