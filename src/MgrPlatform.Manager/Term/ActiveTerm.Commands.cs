using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>What the manager's own commands are answered from, and whom they reach.</summary>
internal sealed partial class ActiveTerm
{
    private static readonly TimeSpan CommandsPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CommandsTimeout = TimeSpan.FromMinutes(1);

    private Task _readingCommands = Task.CompletedTask;

    /// <summary>Slow monitors delay the manager only briefly. Their response is still used when it arrives.</summary>
    private async Task LearnCommandsAsync(CancellationToken cancellationToken)
    {
        var reading = ReadCommandsAsync(_stopping.Token);
        _readingCommands = Task.WhenAll(_readingCommands, reading);
        await await Task.WhenAny(reading, Task.Delay(CommandsPatience, _time, cancellationToken));
    }

    /// <summary>Learns which commands the cluster's clients know. Without an answer modules may take words of the monitors.</summary>
    private async Task ReadCommandsAsync(CancellationToken cancellationToken)
    {
        var answer = await _monitors.CommandAsync(
            """{"prefix":"get_command_descriptions"}""", default, CommandsTimeout, cancellationToken);
        try
        {
            if (answer.IsSuccess)
            {
                using var described = JsonDocument.Parse(answer.Output);
                Host.SetClusterCommands(CommandDescriptions.FromJson(described.RootElement).Table);
                return;
            }
        }
        catch (JsonException)
        {
            // As good as none.
        }

        Log.CommandsUnknown(_logger, answer.Status);
    }

    private OwnContext OwnContext() => new(_pgDocuments.Map, UTime.From(_time.GetUtcNow()))
    {
        Release = _state.Release,
        Health = TermOptions.Health(_state.Config) with { Release = _state.Release },
        Reweight = TermOptions.Reweight(_state.Config),
        Services = _services.Current,
        ServiceStatus = ServiceStatus(),
        Daemons = [.. _daemons.Daemons],
        DeviceRecords = _state.DeviceRecords,
        IsConnected = osd => Connections(osd).Any(),
        OptionsOf = (type, id) =>
        {
            if ((type, id) == ("mgr", _options.Configuration.Name.Id))
            {
                return ConfigViews.ToDaemonOptions(_state.Config);
            }

            var key = new DaemonKey(type, id);
            return _daemons.Find(key) is null ? null : new DaemonOptions(_daemons.ConfigOf(key), _daemons.DefaultsOf(key));
        },
    };

    private IEnumerable<PeerConnection> Connections(int osd) =>
        _server.FindConnection(new DaemonKey("osd", osd.ToString(CultureInfo.InvariantCulture))) is { } connection ? [connection] : [];

    private Task<CommandResult> AskMonitorsAsync(string command, CancellationToken cancellationToken) =>
        _monitors.CommandAsync(command, default, null, cancellationToken);

    private SortedList<string, IReadOnlyDictionary<string, ServiceDaemonStatus>> ServiceStatus() => new(
        _daemons.Services().GroupBy(static service => service.Daemon.Key.Type, StringComparer.Ordinal).ToDictionary(
            static type => type.Key,
            static IReadOnlyDictionary<string, ServiceDaemonStatus> (type) => type.ToDictionary(
                static service => service.Daemon.Key.Id,
                static service => new ServiceDaemonStatus(Time(service.StatusHeard), Time(service.Heard), service.Daemon.Status),
                StringComparer.Ordinal),
            StringComparer.Ordinal),
        StringComparer.Ordinal);

    private static UTime Time(double seconds) => UTime.From(DateTimeOffset.UnixEpoch.AddSeconds(seconds));
}
