using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Daemons;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Manager.Backend;

/// <summary>Commands of modules and of the manager itself on their way to the cluster.</summary>
/// <param name="toManager">A command for whichever manager is active: for us.</param>
internal sealed class ClusterCommands(
    MonitorClient monitors,
    DaemonClient daemons,
    ClusterState state,
    Func<JsonObject, ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> toManager) : ICommandSender
{
    // A compaction takes many minutes, and ceph-mgr's modules wait as long as it takes: this ends what nobody waits for any more.
    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);
    private static readonly TimeSpan MapPatience = TimeSpan.FromSeconds(10);

    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var text = command.ToJsonString();
        return target.Type switch
        {
            "mon" when target.Id.Length == 0 => await AskMonitorsAsync(command, text, input, cancellationToken),
            "mon" => await daemons.TellMonitorAsync(target.Id, text, input, Limit, cancellationToken),
            "osd" when int.TryParse(target.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd) =>
                await daemons.TellOsdAsync(osd, text, input, Limit, cancellationToken),
            "mds" => await daemons.TellMdsAsync(target.Id, text, input, Limit, cancellationToken),
            "mgr" => await toManager(command, input, cancellationToken),
            _ => CommandResult.Failure(Errno.Invalid, $"cannot send a command to '{target.Type}.{target.Id}': no such daemon"),
        };
    }

    public void Log(ClusterLogEntry entry)
    {
        var level = entry.Level switch
        {
            "debug" => LogLevel.Debug,
            "sec" => LogLevel.Security,
            "warning" or "warn" => LogLevel.Warning,
            "error" => LogLevel.Error,
            _ => LogLevel.Information,
        };
        var sent = monitors.LogAsync(level, entry.Channel, entry.Message);
        if (!sent.IsCompleted)
        {
            sent.AsTask(); // The client's queue is full: it is taken when there is room, or dropped when the client ends.
        }
    }

    /// <summary>A module that has made a pool looks for it next: the answer waits for the OSD map that the monitors have by then.</summary>
    private async Task<CommandResult> AskMonitorsAsync(
        JsonObject command, string text, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var result = await monitors.CommandAsync(text, input, Limit, cancellationToken);
        if (result.IsSuccess && command["prefix"]?.ToString().Split(' ')[0] is "osd" or "fs" or "mds" or "pg")
        {
            try
            {
                var (newest, _) = await monitors.GetVersionAsync("osdmap", MapPatience, cancellationToken);
                await state.WhenOsdMapAsync(newest).WaitAsync(MapPatience, cancellationToken);
            }
            catch (Exception error) when (error is TimeoutException or ClientException)
            {
                // It is done all the same, and its sender must hear so.
            }
        }

        return result;
    }
}
