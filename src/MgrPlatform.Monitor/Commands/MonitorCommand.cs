using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>A monitor command: its row in the command table, and its handlers.</summary>
public sealed record MonitorCommand(string Prefix, CommandDeclaration Declaration)
{
    /// <summary>Runs the command on any monitor of the quorum; null for a write command.</summary>
    internal Func<CommandCall, CommandResult>? ReadHandler { get; init; }

    /// <summary>
    /// For a slow read: captures what it needs from the committed state, and returns a function that any thread may run.
    /// </summary>
    internal Func<CommandCall, Func<CommandResult>>? Snapshot { get; init; }

    /// <summary>For a slow read: whether this particular call is cheap enough to run on the loop.</summary>
    internal Func<CommandCall, bool>? IsQuick { get; init; }

    /// <summary>
    /// Runs the command on the leader, while the service is writeable. It must decide from the pending state, because the committed
    /// state lacks the earlier commands of the same proposal. If it cannot, it returns <see cref="CommandOutcome.Retry"/>.
    /// </summary>
    internal Func<CommandCall, CommandOutcome>? WriteHandler { get; init; }

    /// <summary>
    /// Returns the result if the committed state already matches what the write requests, or else null. Runs on any monitor.
    /// </summary>
    internal Func<CommandCall, CommandResult?>? RedundancyCheck { get; init; }
}
