namespace MgrPlatform.Consensus.Messages;

/// <summary>
/// MMonJoin: asks the leader to add the sender to the monmap. The machine sends this message but ignores it on receipt, because the
/// monmap service handles it.
/// </summary>
public sealed record JoinMessage(Guid Fsid, string Name, string Address) : QuorumMessage;
