namespace MgrPlatform.Consensus.Messages;

/// <summary>Ceph's operation codes for MMonProbe. Codes 3 to 5 are obsolete.</summary>
public enum ProbeOperation
{
    Probe = 1,
    Reply = 2,
    MissingFeatures = 6,
}
