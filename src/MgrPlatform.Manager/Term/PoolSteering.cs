using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Scaling;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Sends the commands of <see cref="PgNumberPlan"/> to the monitors, one round at a time. Unapplied changes are requested again.
/// </summary>
internal sealed partial class PoolSteering(Func<string, CancellationToken, Task<CommandResult>> askMonitors, ILogger<PoolSteering> logger)
{
    private readonly BackgroundJob _round = new("adjusting pg_num", logger);

    /// <summary>Begins a round unless one is in progress. Called by the term's loop.</summary>
    public void Follow(PgMapSnapshot map, PgNumberOptions options, CancellationToken cancellationToken)
    {
        if (!_round.IsIdle || !map.IsReady)
        {
            return;
        }

        var commands = PgNumberPlan.Commands(map, options);
        if (commands.Count > 0)
        {
            _round.Start(() => SendAsync(commands, cancellationToken));
        }
    }

    /// <summary>Completes when the current round has finished.</summary>
    public Task WhenDoneAsync() => _round.Completion;

    private async Task SendAsync(IReadOnlyList<string> commands, CancellationToken cancellationToken)
    {
        foreach (var command in commands)
        {
            var result = await askMonitors(command, cancellationToken);
            if (!result.IsSuccess)
            {
                Log.Refused(logger, command, result.Code, result.Status);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 3401, Level = LogLevel.Warning, Message = "Monitor command {Command} failed with {Code}: {Reason}")]
        internal static partial void Refused(ILogger logger, string command, int code, string reason);
    }
}
