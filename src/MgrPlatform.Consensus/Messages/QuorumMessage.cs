namespace MgrPlatform.Consensus.Messages;

/// <summary>
/// A message between monitors. The driver translates these to and from Ceph's messages. It passes unknown operation codes through,
/// so that the machine can drop and count them.
/// </summary>
public abstract record QuorumMessage
{
    private protected QuorumMessage()
    {
    }
}
