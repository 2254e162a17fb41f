using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>What becomes of a command that may change something.</summary>
public abstract record CommandOutcome
{
    private CommandOutcome()
    {
    }

    /// <summary>Nothing is to be changed: the service gets no new version.</summary>
    public static CommandOutcome Reply(CommandResult result) => new Now(result);

    /// <summary>
    /// The service's pending state was changed (now, or by an earlier command that is not committed yet): reply when it is committed. After
    /// an election without a commit the command is retried transparently.
    /// </summary>
    /// <param name="result">Committed together with the change: a client whose monitor dies is told the same by another.</param>
    public static CommandOutcome AfterCommit(CommandResult result) => new Later(result);

    /// <summary>A success that says this, once it is committed.</summary>
    public static CommandOutcome AfterCommit(string status) => new Later(CommandResult.FromStatus(status));

    /// <summary>It cannot be done now; do it all again when the next proposal of the service is committed.</summary>
    public static readonly CommandOutcome Retry = new Again();

    internal sealed record Now(CommandResult Result) : CommandOutcome;

    internal sealed record Later(CommandResult Result) : CommandOutcome;

    internal sealed record Again : CommandOutcome;
}
