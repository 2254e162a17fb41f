using System.Text.Json;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Modules.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>Learns which commands the cluster's clients know, so that a module cannot take a command of the monitors.</summary>
internal sealed partial class CommandLearner(
    MonitorClient monitors, ModuleHost host, DescriptionCache descriptions, TimeProvider time, ILogger logger, CancellationToken stopping)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Completes when no request is in progress.</summary>
    public Task Reading { get; private set; } = Task.CompletedTask;

    /// <summary>Slow monitors delay the caller only briefly. Their response is still used when it arrives.</summary>
    public async Task LearnAsync(CancellationToken cancellationToken)
    {
        var reading = ReadAsync();
        Reading = Task.WhenAll(Reading, reading);
        var first = await Task.WhenAny(reading, Task.Delay(MaxDelay, time, cancellationToken));
        await first; // Throws if it failed or was cancelled.
    }

    private async Task ReadAsync()
    {
        var reply = await monitors.CommandAsync("""{"prefix":"get_command_descriptions"}""", default, ResponseTimeout, stopping);
        try
        {
            if (reply.IsSuccess)
            {
                using var described = JsonDocument.Parse(reply.Output);
                var table = CommandDescriptions.FromJson(described.RootElement).Table;
                descriptions.Remember(table);
                host.SetClusterCommands(table);
                return;
            }
        }
        catch (JsonException)
        {
            // A malformed reply is handled like a failed command.
        }

        CommandsUnknown(logger, reply.Status);
    }

    [LoggerMessage(
        EventId = 3307,
        Level = LogLevel.Warning,
        Message = "Cannot fetch the monitors' commands, so conflicts with module commands are not checked: {Reason}")]
    private static partial void CommandsUnknown(ILogger logger, string reason);
}
