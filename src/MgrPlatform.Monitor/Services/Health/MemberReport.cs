using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>A monitor's report of its own health to the leader. It is sent as an internal command that is hidden from clients.</summary>
internal sealed record MemberReport(StoreSpace Space, SlowOperations Slow, long SlowSyncMilliseconds, bool HasOldClients = false)
{
    private const string Prefix = "mon space";

    public MMonCommand ToCommand(MonitorContext monitor) => new(0, monitor.Fsid, [
        new JsonObject
        {
            ["prefix"] = Prefix, ["rank"] = monitor.Rank, ["store"] = Space.StoreBytes, ["disk"] = Space.DiskBytes,
            ["available"] = Space.AvailableBytes, ["slow"] = Slow.Count, ["oldest"] = Slow.OldestSeconds,
            ["sync_ms"] = SlowSyncMilliseconds,
            ["old_clients"] = HasOldClients,
        }.ToJsonString(),
    ]);

    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor, IDictionary<string, MemberReport> members) =>
        new CommandHandlers().Write(Prefix, call => Take(monitor, members, call)).Commands;

    private static CommandOutcome Take(MonitorContext monitor, IDictionary<string, MemberReport> members, CommandCall call)
    {
        var arguments = call.Arguments;
        var rank = arguments.Integer("rank");
        if (!monitor.Quorum.Contains((int)rank))
        {
            throw new CommandException(Errno.AccessDenied, "access denied");
        }

        members[monitor.MonMap.Ranks[(int)rank]] = new MemberReport(
            new StoreSpace(arguments.Integer("store"), arguments.Integer("disk"), arguments.Integer("available")),
            new SlowOperations(arguments.FindInteger("slow") ?? 0, arguments.FindInteger("oldest") ?? 0),
            arguments.FindInteger("sync_ms") ?? 0,
            arguments.Flag("old_clients"));
        return CommandOutcome.Reply(CommandResult.Done);
    }
}
