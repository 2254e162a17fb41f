using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>A command of the monitors: its row of the table, and what does it.</summary>
public sealed record MonitorCommand(string Prefix, CommandDeclaration Declaration)
{
    /// <summary>Answers on any monitor of a quorum; null for a command that only the leader does.</summary>
    internal Func<CommandCall, CommandResult>? ReadHandler { get; init; }

    /// <summary>For a slow read: takes what it needs from the committed state, and returns the rest of the work for any thread.</summary>
    internal Func<CommandCall, Func<CommandResult>>? Snapshot { get; init; }

    /// <summary>For a slow read: whether this call is quick all the same.</summary>
    internal Func<CommandCall, bool>? IsQuick { get; init; }

    /// <summary>Does it at the leader, while the service has a pending state.</summary>
    internal Func<CommandCall, CommandOutcome>? WriteHandler { get; init; }

    /// <summary>Returns the result if the committed state already is as the write wants it, else null. Runs on any monitor.</summary>
    internal Func<CommandCall, CommandResult?>? RedundancyCheck { get; init; }
}
