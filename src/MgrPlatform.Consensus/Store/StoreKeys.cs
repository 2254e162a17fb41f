namespace MgrPlatform.Consensus.Store;

/// <summary>The store prefixes and keys that consensus uses. They are Ceph's unless marked otherwise.</summary>
public static class StoreKeys
{
    public const string Paxos = "paxos";
    public const string FirstCommitted = "first_committed";
    public const string LastCommitted = "last_committed";
    public const string LastPn = "last_pn";
    public const string AcceptedPn = "accepted_pn";
    public const string PendingVersion = "pending_v";
    public const string PendingPn = "pending_pn";

    public const string Monitor = "monitor";
    public const string ElectionEpoch = "election_epoch";
    public const string Joined = "joined";

    /// <summary>mgrp only: a full sync has completed, so this member may vote even if it has never been in a quorum.</summary>
    public const string CaughtUp = "caught_up";

    /// <summary>
    /// mgrp only: an upper bound of the lease lengths that this member has promised. Absent if none exceeds <c>mon_lease</c>.
    /// </summary>
    public const string MaxLeaseMilliseconds = "max_lease_ms";

    public const string MonSync = "mon_sync";
    public const string InSync = "in_sync";
    public const string ForceSync = "force_sync";
    public const string LatestMonMap = "latest_monmap";
    public const string LastCommittedFloor = "last_committed_floor";
    public const string TempNewerMonMap = "temp_newer_monmap";

    public const string MonMap = "monmap";
    public const string Mkfs = "mkfs";
}
