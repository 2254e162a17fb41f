namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// The Paxos state of this member, with Ceph's names. Ceph's writing and refresh states are not needed, because a commit is applied
/// within one step.
/// </summary>
internal enum PaxosPhase
{
    /// <summary>The member is not in a quorum.</summary>
    Inactive,

    /// <summary>The leader is collecting the values that were accepted under earlier leaders.</summary>
    Recovering,
    Active,

    /// <summary>A round for a new value is in progress.</summary>
    Updating,

    /// <summary>
    /// A round for an earlier leader's value is in progress. That value may already be committed, so reads are not allowed.
    /// </summary>
    UpdatingPrevious,
}
