namespace MgrPlatform.Consensus.Messages;

/// <summary>Ceph's operation codes, plus one mgrp extension.</summary>
public enum ElectionOperation
{
    Propose = 1,
    Ack = 2,
    Nak = 3,
    Victory = 4,

    /// <summary>mgrp only: the sender voluntarily leaves this epoch's quorum. It no longer holds a lease or leads.</summary>
    StepDown = 5,
}
