using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>Tells the leader how full a member's disk is: a command among monitors, hidden from clients.</summary>
internal static class MemberSpace
{
    /// <summary>Of the command that clients are not told of.</summary>
    public const string Prefix = "mon space";

    public static MMonCommand Report(MonitorContext monitor, StoreSpace space) => new(0, monitor.Fsid, [
        string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            {"prefix":"{{Prefix}}","rank":{{monitor.Rank}},"store":{{space.StoreBytes}},"disk":{{space.DiskBytes}},"available":{{space.AvailableBytes}}}
            """),
    ]);

    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor, IDictionary<string, StoreSpace> spaces) =>
        new CommandHandlers().Write(Prefix, call => Take(monitor, spaces, call)).Commands;

    private static CommandOutcome Take(MonitorContext monitor, IDictionary<string, StoreSpace> spaces, CommandCall call)
    {
        var rank = call.Arguments.Integer("rank");
        if (call.Session.Type != EntityType.Monitor || !monitor.Quorum.Contains((int)rank))
        {
            throw new CommandException(Errno.AccessDenied, "access denied");
        }

        spaces[monitor.MonMap.Ranks[(int)rank]] = new StoreSpace(
            call.Arguments.Integer("store"), call.Arguments.Integer("disk"), call.Arguments.Integer("available"));
        return CommandOutcome.Answer(CommandResult.Done);
    }
}
