namespace MgrPlatform.Consensus;

/// <summary>The waits of the machine; at most one of each runs.</summary>
public enum QuorumTimer
{
    Probe,
    Election,

    /// <summary>How long a candidate waits for reachable but silent members, or a voter for a better candidate.</summary>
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

    /// <summary>The pause after a provider has refused a sync.</summary>
    SyncRetry,
}
