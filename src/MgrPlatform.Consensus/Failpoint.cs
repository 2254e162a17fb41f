namespace MgrPlatform.Consensus;

/// <summary>
/// Where a test may kill a member: Ceph's <c>paxos_kill_at</c>, <c>mon_sync_requester_kill_at</c> and <c>mon_sync_provider_kill_at</c>.
/// </summary>
public enum Failpoint
{
    None = 0,

    /// <summary>The leader has chosen a proposal number but has not sent the collect.</summary>
    Paxos1CollectChosen = 1,

    /// <summary>The peon has stored its promise on disk but has not replied to the collect.</summary>
    Paxos2LastPromised = 2,

    /// <summary>The leader has written the value but has not sent the begin.</summary>
    Paxos3BeginWritten = 3,

    /// <summary>The leader has sent the value.</summary>
    Paxos4BeginSent = 4,

    /// <summary>The peon has stored the value on disk but has not sent the accept.</summary>
    Paxos5BeginAccepted = 5,

    /// <summary>Enough members have accepted the value, but the leader has not committed it.</summary>
    Paxos6AllAccepted = 6,

    /// <summary>The leader has written the commit to its store but has not sent it to the peons.</summary>
    Paxos7CommitWritten = 7,

    /// <summary>The leader has sent the commit to the peons.</summary>
    Paxos8CommitSent = 8,

    /// <summary>The peon has stored the commit but has not notified its services.</summary>
    Paxos9CommitStored = 9,

    /// <summary>The leader has granted leases.</summary>
    Paxos10LeaseSent = 10,

    /// <summary>The requester has decided to sync but has not sent or written anything.</summary>
    SyncRequester1Start = 101,

    /// <summary>The requester has requested a cookie.</summary>
    SyncRequester2CookieAsked = 102,

    /// <summary>The requester has received the cookie.</summary>
    SyncRequester3CookieGot = 103,

    /// <summary>The requester has written the sync flag, the version floor and the monmap, but has not cleared its store.</summary>
    SyncRequester4Flagged = 104,

    /// <summary>The requester has cleared its store.</summary>
    SyncRequester5Cleared = 105,

    /// <summary>The requester has received a chunk but has not applied it.</summary>
    SyncRequester6ChunkGot = 106,

    /// <summary>The requester has applied a chunk but has not requested the next one.</summary>
    SyncRequester7ChunkApplied = 107,

    /// <summary>The requester has received the last chunk.</summary>
    SyncRequester8LastGot = 108,

    /// <summary>The requester has applied the Paxos versions, but the sync flag is still set.</summary>
    SyncRequester9VersionsApplied = 109,

    /// <summary>The sync is complete, and the sync flag is not set.</summary>
    SyncRequester10Done = 110,

    /// <summary>The provider has received a cookie request.</summary>
    SyncProvider1CookieAsked = 201,

    /// <summary>The provider has received a chunk request.</summary>
    SyncProvider2ChunkAsked = 202,

    /// <summary>The provider is about to send the last chunk.</summary>
    SyncProvider3LastChunk = 203,
}
