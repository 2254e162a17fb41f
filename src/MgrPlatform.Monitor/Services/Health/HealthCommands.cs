using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>The <c>health …</c> commands.</summary>
internal static class HealthCommands
{
    public static IReadOnlyList<MonitorCommand> Of(HealthService health) => new CommandHandlers()
        .Read("health", call => Show(health, call))
        .Write("health mute", call => Mute(health, call))
        .Write("health unmute", call => Unmute(health, call))
        .Commands;

    private static CommandResult Show(HealthService health, CommandCall call)
    {
        var withDetail = call.Arguments.Find("detail") == "detail";
        return call.IsPlain
            ? CommandResult.Success(HealthText.Plain(health, health.Context.Now, withDetail))
            : call.Json(json => HealthText.Write(json, health, withDetail));
    }

    private static CommandOutcome Mute(HealthService health, CommandCall call)
    {
        var code = call.Arguments.String("code", "");
        if (code.Length == 0)
        {
            throw new CommandException(Errno.Invalid, "must specify an alert code to mute");
        }

        var sticky = call.Arguments.Flag("sticky");
        var until = UTime.Zero;
        if (call.Arguments.Find("ttl") is { } ttl)
        {
            if (!Durations.TryParse(ttl, out var duration, out var error) || duration == TimeSpan.Zero)
            {
                throw new CommandException(Errno.Invalid, $"invalid duration: {ttl} ({(error.Length > 0 ? error : "timespan = 0")})");
            }

            until = UTime.From(health.Context.Now.ToTimeSpan() + duration);
        }

        var check = health.Checks().GetValueOrDefault(code);
        if (check is null && !sticky)
        {
            throw new CommandException(Errno.NotFound, $"health alert {code} is not currently raised");
        }

        health.PendingMutes[code] = new HealthMute(code, until, sticky, sticky ? "" : check?.Summary ?? "", sticky ? 0 : check?.Count ?? 0);
        health.MutesChanged();
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    private static CommandOutcome Unmute(HealthService health, CommandCall call)
    {
        if (call.Arguments.Find("code") is { } code)
        {
            health.PendingMutes.Remove(code);
        }
        else
        {
            health.PendingMutes.Clear();
        }

        health.MutesChanged();
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }
}
