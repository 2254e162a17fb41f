namespace MgrPlatform.Consensus;

/// <summary>Why a message was dropped. The machine keeps a counter for each reason.</summary>
public enum DropReason
{
    UnknownOperation,
    WrongCluster,
    NotInMap,

    /// <summary>The message belongs to an election epoch other than the one that this member expects.</summary>
    WrongEpoch,

    /// <summary>This member does not handle the message in its current role.</summary>
    WrongRole,

    /// <summary>The sender is not allowed to send this message, such as a Paxos message from outside the quorum.</summary>
    WrongSender,

    /// <summary>The message belongs to a Paxos proposal number or version that has been superseded.</summary>
    StalePn,

    /// <summary>The message is inconsistent or cannot be decoded.</summary>
    Malformed,

    /// <summary>The sender asked for an election, but it cannot hear this member, or may not interrupt the quorum yet.</summary>
    NotAdmitted,
}
