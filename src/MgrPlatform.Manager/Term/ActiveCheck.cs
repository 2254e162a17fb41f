using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Term;

/// <summary>Asks the monitors whether this manager is active. Its own map may be outdated, for example after a network partition.</summary>
internal sealed class ActiveCheck(MonitorClient monitors, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <inheritdoc cref="Modules.Backend.IClusterStore.ConfirmActiveAsync"/>
    public async Task<uint?> ConfirmAsync(CancellationToken cancellationToken)
    {
        var reply = await monitors.CommandAsync("""{"prefix":"mgr stat","format":"json"}""", default, Timeout, cancellationToken);
        if (!reply.IsSuccess)
        {
            throw new CommandException(-reply.Code, $"monitor command 'mgr stat' failed: {reply.Status}");
        }

        // 'mgr stat' has only the name, which a restarted daemon shares with the process that it replaces.
        var epoch = JsonNode.Parse(reply.Output.Span)!["epoch"]!.GetValue<uint>();
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Timeout)
        {
            if (monitors.Maps.MgrMap is { } map && map.Epoch >= epoch)
            {
                return map.ActiveGid == monitors.GlobalId ? map.Epoch : null;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        throw new CommandException(Errno.TimedOut, $"the monitors have not sent epoch {epoch} of the manager map");
    }
}
