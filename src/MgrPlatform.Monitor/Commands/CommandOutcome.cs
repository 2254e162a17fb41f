using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>The outcome of a write command's handler.</summary>
public closed record CommandOutcome
{
    /// <summary>The command changed nothing, so the service gets no new version.</summary>
    public static CommandOutcome Reply(CommandResult result) => new Now(result);

    /// <summary>
    /// Reply once the service's pending state is committed. This command or an earlier one has changed that state. If an election
    /// prevents the commit, the command is retried transparently.
    /// </summary>
    /// <param name="result">
    /// The result. It is committed with the change, so a client that retries at another monitor gets the same one.
    /// </param>
    public static CommandOutcome AfterCommit(CommandResult result) => new Later(result);

    /// <summary>Reply with success and this status text once the pending state is committed.</summary>
    public static CommandOutcome AfterCommit(string status) => new Later(CommandResult.FromStatus(status));

    /// <summary>
    /// The command cannot run now. It is run again from the start after the next commit or quorum change. The client's later commands
    /// for this service wait until then.
    /// </summary>
    public static readonly CommandOutcome Retry = new Again();

    internal sealed record Now(CommandResult Result) : CommandOutcome;

    internal sealed record Later(CommandResult Result) : CommandOutcome;

    internal sealed record Again : CommandOutcome;
}
