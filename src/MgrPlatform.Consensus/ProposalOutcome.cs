namespace MgrPlatform.Consensus;

/// <summary>The result of a proposal.</summary>
public enum ProposalOutcome
{
    /// <summary>A majority has the value on disk, and this member's services have been notified of it.</summary>
    Committed,

    /// <summary>
    /// The proposal was never started, so it is safe to retry (EAGAIN). This member is not the leader, lost its quorum while the
    /// proposal was queued, or has a full queue.
    /// </summary>
    Again,

    /// <summary>
    /// This member lost its quorum while the proposal was in flight. The next leader may or may not commit it, so a retry must
    /// allow for the change having been applied.
    /// </summary>
    Unknown,
}
