using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services;

/// <summary>The outcome of <see cref="PaxosService.Prepare"/> for a message.</summary>
/// <param name="Proposes">Whether the pending state was changed.</param>
/// <param name="Finish">
/// Sends the reply. It is called after the commit, or at once if there is neither a change nor a <paramref name="Reply"/> to
/// commit.
/// </param>
/// <param name="Restarts">
/// Whether to dispatch the message again from the start. That happens after its proposal commits, or after the next state change if
/// it proposes nothing.
/// </param>
/// <param name="Reply">The result to record for duplicates of the message; null if handling it twice is harmless.</param>
public readonly record struct UpdateOutcome(bool Proposes, Action? Finish, bool Restarts = false, CommandResult? Reply = null)
{
    /// <summary>Nothing changed, and the message needs no further reply.</summary>
    public static readonly UpdateOutcome Done;

    /// <summary>The message must wait until the pending state is committed. It is then dispatched again.</summary>
    public static readonly UpdateOutcome Retry = new(Proposes: true, Finish: null, Restarts: true);

    /// <summary>
    /// The message also needs to change another service, whose proposal is in flight. It is dispatched again afterwards.
    /// </summary>
    public static readonly UpdateOutcome NotNow = new(Proposes: false, Finish: null, Restarts: true);

    /// <summary>
    /// Nothing changed. The reply is still recorded, so that a later duplicate gets the same reply and changes nothing either.
    /// </summary>
    public static UpdateOutcome Unchanged(Action finish, CommandResult reply) => new(Proposes: false, finish, Reply: reply);

    public static UpdateOutcome AfterCommit(Action? finish = null, CommandResult? reply = null) =>
        new(Proposes: true, finish, Reply: reply);
}
