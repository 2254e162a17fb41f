using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.State;

namespace MgrPlatform.Manager.Tell;

/// <summary>
/// The option and counter commands that an active or standby manager handles, as ceph-mgr does, through <c>ceph tell</c> or its admin
/// socket.
/// </summary>
/// <param name="status">Returns the current output of <c>status</c>.</param>
/// <param name="counters">Returns the current counters.</param>
internal sealed class ManagerTellCommands(RunningOptions options, Func<ManagerStatus> status, Func<IReadOnlyList<CounterGroup>> counters)
{
    public CommandsInFlight InFlight { get; } = new(TimeProvider.System);

    /// <summary>Returns the OSDs' heartbeat times, or null unless this manager is active.</summary>
    public Func<OsdNetwork?> Network { get; init; } = static () => null;

    /// <summary>Merges these commands with others. On a name conflict these are listed, because they are handled first.</summary>
    public static CommandTable With(CommandTable others) => CommandCatalog.ManagerTell.Table.Or(others);

    /// <returns>The reply, or null when the command is not built in.</returns>
    public CommandResult? TryReply(CommandRequest request)
    {
        // "config show osd.0" is for the cluster's daemons, not for this manager.
        if (CommandCatalog.ManagerTell.Table.Find(request.Prefix) is not { } entry
            || (request.Prefix == "config show" && request.Command.ContainsKey("who")))
        {
            return null;
        }

        try
        {
            return CommandAdmission.Refuse(entry, request, out var admitted) ?? Reply(new CommandCall(admitted.Command));
        }
        catch (CommandException refused)
        {
            return CommandResult.Failure(refused.Errno, refused.Message);
        }
    }

    private CommandResult Reply(CommandCall call) => call.Prefix switch
    {
        "config diff" or "config diff get" => ConfigTellCommands.Diff(call, options.Current),
        "config get" => ConfigTellCommands.Get(call, options.Current),
        "config help" => ConfigTellCommands.Help(call, options.Current),
        "config set" => ConfigTellCommands.Set(call, options),
        "config show" => ConfigTellCommands.Show(call, options.Current),
        "config unset" => ConfigTellCommands.Unset(call, options),
        "counter dump" => PerfTellCommands.WithLabels(call, PerfTellCommands.Dump(call, counters())),
        "counter schema" => PerfTellCommands.WithLabels(call, PerfTellCommands.Schema(call, counters())),
        "dump_ops_in_flight" => InFlight.Reply(call),
        "dump_osd_network" => Network()?.Reply(call, options.Current)
            ?? CommandResult.Failure(Errno.Invalid, "only the active manager has the OSDs' reports; 'ceph mgr stat' names it"),
        "injectargs" => ConfigTellCommands.Inject(call, options),
        "perf dump" => PerfTellCommands.Dump(call, counters()),
        "perf schema" => PerfTellCommands.Schema(call, counters()),
        "mgr_status" => status().ReplyAsCeph(call),
        "status" => status().Reply(call),
        _ => throw new InvalidOperationException($"'{call.Prefix}' is in the table and has no answer"),
    };
}
