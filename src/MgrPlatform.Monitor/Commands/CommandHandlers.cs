using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>Binds handlers to the rows of a command table.</summary>
internal sealed class CommandHandlers(CommandCatalog catalog)
{
    private readonly List<MonitorCommand> _commands = [];

    public CommandHandlers()
        : this(CommandCatalog.Monitor)
    {
    }

    public IReadOnlyList<MonitorCommand> Commands => _commands;

    public CommandHandlers Read(string prefix, Func<CommandCall, CommandResult> handler)
    {
        var row = Row(prefix, writes: false);
        var endsLine = row.Traits.HasFlag(CommandTraits.Newline);
        _commands.Add(new MonitorCommand(prefix, row) { ReadHandler = call => handler(call with { EndsLine = endsLine }) });
        return this;
    }

    /// <summary>
    /// Registers a read whose cost grows with the cluster. The function that <paramref name="snapshot"/> returns may run on another
    /// thread, so it must use only immutable state.
    /// </summary>
    public CommandHandlers SlowRead(string prefix, Func<CommandCall, Func<CommandResult>> snapshot, Func<CommandCall, bool>? isQuick = null)
    {
        var row = Row(prefix, writes: false);
        var endsLine = row.Traits.HasFlag(CommandTraits.Newline);
        Func<CommandResult> Snapshot(CommandCall call) => snapshot(call with { EndsLine = endsLine });
        _commands.Add(new MonitorCommand(prefix, row) { ReadHandler = call => Snapshot(call)(), Snapshot = Snapshot, IsQuick = isQuick });
        return this;
    }

    public CommandHandlers Write(
        string prefix, Func<CommandCall, CommandOutcome> handler, Func<CommandCall, CommandResult?>? redundancyCheck = null)
    {
        var row = Row(prefix, writes: true);
        var endsLine = row.Traits.HasFlag(CommandTraits.Newline);
        _commands.Add(new MonitorCommand(prefix, row)
        {
            WriteHandler = call => handler(call with { EndsLine = endsLine }),
            RedundancyCheck = redundancyCheck,
        });
        return this;
    }

    private CommandDeclaration Row(string prefix, bool writes) => catalog[prefix].Traits.HasFlag(CommandTraits.Write) == writes
        ? catalog[prefix]
        : throw new InvalidOperationException($"the handler of '{prefix}' and the mark 'write' in its row disagree");
}
