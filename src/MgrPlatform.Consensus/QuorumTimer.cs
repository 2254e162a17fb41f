namespace MgrPlatform.Consensus;

/// <summary>The machine's timers. Each has at most one pending deadline.</summary>
public enum QuorumTimer
{
    Probe,
    Election,

    /// <summary>How long a candidate waits for reachable but silent members, or a voter for a better candidate.</summary>
    Settle,
    Ping,
    LeaseRenew,

    /// <summary>A burst of commits has paused, so the leader grants the leases that it withheld during the burst.</summary>
    LeaseGrant,
    LeaseTimeout,
    LeaseAckTimeout,
    AcceptTimeout,

    /// <summary>A new leader waits until every lease of the previous quorum has expired.</summary>
    OldLease,
    Sync,
    ProviderSweep,

    /// <summary>A member waits until the long lease that it promised to an earlier quorum has expired.</summary>
    LeaseHold,

    /// <summary>The pause after a provider has refused a sync.</summary>
    SyncRetry,
}
