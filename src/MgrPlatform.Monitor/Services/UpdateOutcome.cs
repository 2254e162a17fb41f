using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services;

/// <summary>What becomes of a message that may change something.</summary>
/// <param name="Proposes">The pending state was changed.</param>
/// <param name="Finish">Called when it is committed, or at once without change and answer: the place to answer.</param>
/// <param name="Restarts">
/// When it is committed, or with nothing proposed when something else is, the message is taken again, as if it had just come.
/// </param>
/// <param name="Reply">What to say when the message comes again although it was committed; null when doing it twice does no harm.</param>
public readonly record struct UpdateOutcome(bool Proposes, Action? Finish, bool Restarts = false, CommandResult? Reply = null)
{
    /// <summary>Nothing is to be changed and no answer is owed any more.</summary>
    public static readonly UpdateOutcome Done;

    /// <summary>It takes a version to make room for it: do it all again when the pending state is committed.</summary>
    public static readonly UpdateOutcome Retry = new(Proposes: true, Finish: null, Restarts: true);

    /// <summary>
    /// Another service must change with this one and cannot now, for a version of it is on its way: do it all again afterwards.
    /// </summary>
    public static readonly UpdateOutcome NotNow = new(Proposes: false, Finish: null, Restarts: true);

    /// <summary>Nothing is to be changed, and a copy that comes when something would be is told the same.</summary>
    public static UpdateOutcome Unchanged(Action finish, CommandResult reply) => new(Proposes: false, finish, Reply: reply);

    public static UpdateOutcome AfterCommit(Action? finish = null, CommandResult? reply = null) =>
        new(Proposes: true, finish, Reply: reply);
}
