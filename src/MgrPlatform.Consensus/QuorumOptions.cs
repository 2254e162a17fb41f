namespace MgrPlatform.Consensus;

/// <summary>
/// The timeouts and size limits of the quorum. Names are Ceph's (without <c>mon_</c>); the defaults are mgrp's, and <see cref="Ceph"/> has
/// Ceph's. All members must have the same <see cref="Lease"/>: a new leader waits for its own value.
/// </summary>
public sealed record QuorumOptions
{
    /// <summary>The defaults of Ceph 16.2.15. mgrp's pings and bounded waits still apply.</summary>
    public static QuorumOptions Ceph(IReadOnlyList<string> syncPrefixes) => new()
    {
        Lease = TimeSpan.FromSeconds(5),
        ElectionTimeout = TimeSpan.FromSeconds(5),
        ProbeTimeout = TimeSpan.FromSeconds(2),
        SyncTimeout = TimeSpan.FromSeconds(60),
        SyncPrefixes = syncPrefixes,
    };

    /// <summary><c>mon_lease</c>: for how long a member may answer reads without hearing from the leader. Ceph: 5 s.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>mon_lease_renew_interval_factor</c>, below 1.</summary>
    public double LeaseRenewIntervalFactor { get; init; } = 0.6;

    /// <summary><c>mon_lease_ack_timeout_factor</c>, above 1.</summary>
    public double LeaseAckTimeoutFactor { get; init; } = 2.0;

    /// <summary><c>mon_accept_timeout_factor</c>, above 1.</summary>
    public double AcceptTimeoutFactor { get; init; } = 2.0;

    /// <summary>
    /// mgrp only: a proposal that begins within this time of the last commit is part of a burst, and its commit waits only for a majority.
    /// The other members may read once this time has passed without a commit.
    /// </summary>
    public TimeSpan GrantDelay { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>mgrp only: during a burst of proposals, all members may read between two of them at this interval.</summary>
    public TimeSpan GrantInterval { get; init; } = TimeSpan.FromMilliseconds(25);

    /// <summary>mgrp only: the allowed clock drift as a fraction of the lease. A new leader waits that much longer.</summary>
    public double LeaseMargin { get; init; } = 0.02;

    /// <summary><c>mon_election_timeout</c>: an election without a majority begins again. Ceph: 5 s.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>mon_probe_timeout</c>: asks again. Ceph: 2 s.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>mgrp only: how often a member pings each peer to which it has sent no other message.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>mgrp only: a peer that is silent for this long is considered down. Longer than two ping intervals.</summary>
    public TimeSpan PingGrace { get; init; } = TimeSpan.FromMilliseconds(700);

    /// <summary>mgrp only: the time a candidate waits for reachable members beyond a majority, or a voter for a better one.</summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary><c>mon_sync_timeout</c>; a provider forgets a copying after twice this. Ceph: 60 s.</summary>
    public TimeSpan SyncTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary><c>mon_sync_max_payload_size</c>, bytes.</summary>
    public int SyncMaxPayloadSize { get; init; } = 1024 * 1024;

    /// <summary><c>mon_sync_max_payload_keys</c>.</summary>
    public int SyncMaxPayloadKeys { get; init; } = 2000;

    /// <summary><c>paxos_max_join_drift</c>: who is further behind copies before it joins.</summary>
    public ulong PaxosMaxJoinDrift { get; init; } = 10;

    /// <summary><c>paxos_min</c>: so many versions are always kept.</summary>
    public ulong PaxosMin { get; init; } = 500;

    /// <summary><c>paxos_trim_min</c>: fewer are not worth the work.</summary>
    public ulong PaxosTrimMin { get; init; } = 250;

    /// <summary><c>paxos_trim_max</c>: no more at once.</summary>
    public ulong PaxosTrimMax { get; init; } = 500;

    /// <summary>mgrp only: the maximum number of queued proposals. Further ones get a "try again" result.</summary>
    public int MaxWaitingProposals { get; init; } = 4096;

    /// <summary>mgrp only: a peon asks the leader not to repeat a value of at least this many bytes in the commit message.</summary>
    public int LargeValueSize { get; init; } = 16 * 1024;

    /// <summary>Prefixes of the store that a sync copies: the services'. Never <c>paxos</c>, <c>monitor</c> or <c>mon_sync</c>.</summary>
    public required IReadOnlyList<string> SyncPrefixes { get; init; }

    /// <summary>
    /// Who lacks one of these features of a connection is told so when it probes; the driver knows them at the handshake.
    /// </summary>
    public ulong RequiredFeatures { get; init; }

    /// <summary>Who lacks one of these features of a monitor may not take part in an election.</summary>
    public ulong RequiredMonFeatures { get; init; }

    /// <summary>Members of an older release may not join.</summary>
    public byte MinRelease { get; init; }

    /// <summary>Tests only: say where a kill would be of interest. Costs a comparison when it is off.</summary>
    public bool EmitFailpoints { get; init; }

    internal TimeSpan LeaseRenewInterval => Lease * LeaseRenewIntervalFactor;

    internal TimeSpan LeaseAckTimeout => Lease * LeaseAckTimeoutFactor;

    internal TimeSpan AcceptTimeout => Lease * AcceptTimeoutFactor;

    /// <summary>A planted bug sets it to nothing.</summary>
    internal double OldLeaseFactor { get; init; } = 1;

    /// <summary>An injected bug clears it.</summary>
    internal bool EnforcesLongLeases { get; init; } = true;

    /// <summary>In a map of so many members each is in every majority. A planted bug sets it higher.</summary>
    internal int WitnessedMembers { get; init; } = 2;

    internal TimeSpan OldLeaseWait => Lease * (1 + LeaseMargin) * OldLeaseFactor;

    /// <summary>Throws <see cref="ArgumentException"/> for values that contradict each other.</summary>
    public void Validate()
    {
        Require(
            Lease > TimeSpan.Zero && ElectionTimeout > TimeSpan.Zero && ProbeTimeout > TimeSpan.Zero, "timeouts must be greater than 0");
        Require(LeaseRenewIntervalFactor is > 0 and < 1, "mon_lease_renew_interval_factor must be below 1");
        Require(LeaseAckTimeoutFactor > 1, "mon_lease_ack_timeout_factor must be above 1");
        Require(AcceptTimeoutFactor > 1, "mon_accept_timeout_factor must be above 1");
        Require(LeaseMargin is >= 0 and < 1, "the lease margin must be at least 0 and below 1");
        Require(PingGrace > PingInterval, "the ping grace period must be longer than the ping interval");
        Require(SyncMaxPayloadKeys > 0 && SyncMaxPayloadSize > 0, "the size and key limits of a sync chunk must be greater than 0");
        Require(PaxosTrimMax > 0, "paxos_trim_max must be above 0");
        Require(
            !SyncPrefixes.Any(prefix => prefix is "paxos" or "monitor" or "mon_sync"), "a sync never copies paxos, monitor or mon_sync");
    }

    private static void Require(bool condition, string text)
    {
        if (!condition)
        {
            throw new ArgumentException(text);
        }
    }
}
