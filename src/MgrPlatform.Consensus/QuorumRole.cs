namespace MgrPlatform.Consensus;

/// <summary>The state of a monitor, with Ceph's names.</summary>
public enum QuorumRole
{
    /// <summary>The member is discovering the other monitors and their state.</summary>
    Probing,

    /// <summary>The member is copying from another member's store, because its own is out of date.</summary>
    Synchronizing,
    Electing,
    Leader,
    Peon,

    /// <summary>The member has exited and ignores all further input.</summary>
    Stopped,
}
