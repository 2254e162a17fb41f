namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>Ceph's operation codes for <see cref="MMonElection"/>.</summary>
public enum MonElectionOperation
{
    Propose = 1,
    Ack = 2,
    Nak = 3,
    Victory = 4,
}
