using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>
/// Notifies the leader at once when a manager's session opens or closes at any monitor. Peons do this with an internal command that
/// is hidden from clients.
/// </summary>
internal static class MgrSessions
{
    /// <summary>The prefix of the internal command.</summary>
    public const string Prefix = "mgr session";

    public static IReadOnlyList<MonitorCommand> Of(MgrService mgr) =>
        new CommandHandlers().Write(Prefix, call => Take(mgr, call)).Commands;

    public static void Report(MgrService mgr, MonitorSession session, bool isOpen)
    {
        // The clients of a manager's modules authenticate under its name too, but with other global IDs.
        var gid = session.GlobalId;
        var isListed = gid == mgr.Map.ActiveGid || mgr.Map.Standbys.ContainsKey(gid) || isOpen;
        if (session.Type != EntityType.Manager || gid == 0 || !isListed || !mgr.Context.IsInQuorum)
        {
            return;
        }

        if (mgr.Context.IsLeader)
        {
            mgr.SessionChanged(gid, isOpen);
        }
        else if (mgr.Context.LeaderName is { } leader)
        {
            var command = string.Create(
                CultureInfo.InvariantCulture, $$"""{"prefix":"{{Prefix}}","gid":{{gid}},"open":{{(isOpen ? "true" : "false")}}}""");
            mgr.Context.SendToMonitor(leader, new MMonCommand(0, mgr.Context.Fsid, [command]));
        }
    }

    private static CommandOutcome Take(MgrService mgr, CommandCall call)
    {
        if (call.Session.Type != EntityType.Monitor)
        {
            throw new CommandException(Errno.AccessDenied, "access denied");
        }

        mgr.SessionChanged((ulong)call.Arguments.Integer("gid"), call.Arguments.Flag("open"));
        return CommandOutcome.Reply(CommandResult.Done);
    }
}
