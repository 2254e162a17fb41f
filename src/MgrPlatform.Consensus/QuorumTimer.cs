namespace MgrPlatform.Consensus;

/// <summary>The waits of the machine; at most one of each runs.</summary>
public enum QuorumTimer
{
    Probe,
    Election,

    /// <summary>A candidate's patience with members that are reachable and silent; a voter's with a better candidate.</summary>
    Settle,
    Ping,
    LeaseRenew,

    /// <summary>The commits pause: those who were not granted a lease with them are now.</summary>
    LeaseGrant,
    LeaseTimeout,
    LeaseAckTimeout,
    AcceptTimeout,

    /// <summary>A new leader waits until no lease of the quorum before can be valid.</summary>
    OldLease,
    Sync,
    ProviderSweep,

    /// <summary>A member waits until the long lease that it promised to an earlier quorum has expired.</summary>
    LeaseHold,
}
