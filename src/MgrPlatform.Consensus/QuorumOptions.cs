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

    /// <summary><c>mon_lease</c>: how long a member may serve reads without hearing from the leader. Ceph: 5 s.</summary>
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

    /// <summary><c>mon_election_timeout</c>: how long an election may take to reach a majority before it is retried. Ceph: 5 s.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>mon_probe_timeout</c>: how long a member waits for probe replies before it probes again. Ceph: 2 s.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>mgrp only: how often a member pings each peer to which it has sent no other message.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>mgrp only: a peer that is silent for this long is considered down. Longer than two ping intervals.</summary>
    public TimeSpan PingGrace { get; init; } = TimeSpan.FromMilliseconds(700);

    /// <summary>
    /// mgrp only: how long a candidate with a majority waits for the votes of the other reachable members. A voter waits half as
    /// long for a better candidate.
    /// </summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// <c>mon_sync_timeout</c>: how long a requester waits for the provider. A provider drops a sync session that is idle for twice
    /// as long. Ceph: 60 s.
    /// </summary>
    public TimeSpan SyncTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary><c>mon_sync_max_payload_size</c>, bytes.</summary>
    public int SyncMaxPayloadSize { get; init; } = 1024 * 1024;

    /// <summary><c>mon_sync_max_payload_keys</c>.</summary>
    public int SyncMaxPayloadKeys { get; init; } = 2000;

    /// <summary><c>paxos_max_join_drift</c>: a member that is more than this many versions behind must sync before it joins.</summary>
    public ulong PaxosMaxJoinDrift { get; init; } = 10;

    /// <summary><c>paxos_min</c>: the minimum number of Paxos versions to keep.</summary>
    public ulong PaxosMin { get; init; } = 500;

    /// <summary><c>paxos_trim_min</c>: trimming starts when more than this many versions can be removed.</summary>
    public ulong PaxosTrimMin { get; init; } = 250;

    /// <summary><c>paxos_trim_max</c>: the maximum number of versions that one commit trims.</summary>
    public ulong PaxosTrimMax { get; init; } = 500;

    /// <summary>mgrp only: the maximum number of queued proposals. Further ones get a "try again" result.</summary>
    public int MaxWaitingProposals { get; init; } = 4096;

    /// <summary>mgrp only: a peon asks the leader not to repeat a value of at least this many bytes in the commit message.</summary>
    public int LargeValueSize { get; init; } = 16 * 1024;

    /// <summary>
    /// The store prefixes of the services, which a full sync copies. Must not include <c>paxos</c>, <c>monitor</c> or
    /// <c>mon_sync</c>.
    /// </summary>
    public required IReadOnlyList<string> SyncPrefixes { get; init; }

    /// <summary>
    /// The connection features that peers must have. The machine only reports them in probe messages; the driver learns a peer's
    /// features in the handshake.
    /// </summary>
    public ulong RequiredFeatures { get; init; }

    /// <summary>The monitor features that a member must have to take part in an election.</summary>
    public ulong RequiredMonFeatures { get; init; }

    /// <summary>Members of an older release may not join.</summary>
    public byte MinRelease { get; init; }

    /// <summary>Tests only: whether to emit <see cref="QuorumEffect.Passed"/> at each <see cref="Failpoint"/>.</summary>
    public bool EmitFailpoints { get; init; }

    /// <summary>How long an unreliable link must work before a working quorum holds an election because of it.</summary>
    internal TimeSpan Probation => ElectionTimeout * 4;

    internal TimeSpan LeaseRenewInterval => Lease * LeaseRenewIntervalFactor;

    internal TimeSpan LeaseAckTimeout => Lease * LeaseAckTimeoutFactor;

    internal TimeSpan AcceptTimeout => Lease * AcceptTimeoutFactor;

    /// <summary>Scales a new leader's wait for old leases. Tests set it to 0 to check that the simulation detects the bug.</summary>
    internal double OldLeaseFactor { get; init; } = 1;

    /// <summary>
    /// Whether members enforce their promises of long leases. Tests clear it to check that the simulation detects the bug.
    /// </summary>
    internal bool EnforcesLongLeases { get; init; } = true;

    /// <summary>Whether a leader pauses for reads after a slow round. Tests clear it to check that the simulation detects that.</summary>
    internal bool GivesReadTurns { get; init; } = true;

    /// <summary>
    /// The largest monmap in which every majority contains every member; see <c>Witness</c>. Tests raise it to check that
    /// the simulation detects the bug.
    /// </summary>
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
