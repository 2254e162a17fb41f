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
internal sealed class MgrSessions(MonitorContext monitor, MgrWriter writer)
{
    /// <summary>The prefix of the internal command.</summary>
    public const string Prefix = "mgr session";

    private readonly HashSet<long> _reported = []; // The open connections that the current leader has been notified of.

    public IReadOnlyList<MonitorCommand> Commands => new CommandHandlers().Write(Prefix, Take).Commands;

    public void Forget() => _reported.Clear();

    /// <summary>
    /// Called after an election. If the leader did not count the older sessions, the end of one would look like the end of the last.
    /// </summary>
    public void ReportAll()
    {
        foreach (var session in monitor.Sessions)
        {
            Report(session, isOpen: true);
        }
    }

    public void Report(MonitorSession session, bool isOpen)
    {
        var gid = session.GlobalId;
        if (session.Type != EntityType.Manager || gid == 0 || !monitor.IsInQuorum)
        {
            return;
        }

        var isChange = isOpen ? _reported.Add(session.Connection) : _reported.Remove(session.Connection);
        if (!isChange)
        {
            return;
        }

        if (monitor.IsLeader)
        {
            writer.SessionChanged(gid, isOpen);
        }
        else if (monitor.LeaderName is { } leader)
        {
            var command = string.Create(
                CultureInfo.InvariantCulture, $$"""{"prefix":"{{Prefix}}","gid":{{gid}},"open":{{(isOpen ? "true" : "false")}}}""");
            monitor.SendToMonitor(leader, new MMonCommand(0, monitor.Fsid, [command]));
        }
    }

    private CommandOutcome Take(CommandCall call)
    {
        writer.SessionChanged((ulong)call.Arguments.Integer("gid"), call.Arguments.Flag("open"));
        return CommandOutcome.Reply(CommandResult.Done);
    }
}
