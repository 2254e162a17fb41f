using MgrPlatform.Consensus;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Simulation.Members;

namespace MgrPlatform.Simulation.Checkers;

/// <summary>
/// Invariant (r): every member of a quorum that commits also serves reads. It follows the read with the longest wait, which arrives just
/// as its member stops being readable. Each step of a new session is such a read.
/// </summary>
/// <param name="burst">For this long, a leader may withhold leases whatever the number of its commits.</param>
public sealed class ReadChecker(Cluster cluster, TimeSpan burst)
{
    // The bound follows from the protocol. The lease that comes with the first commit may be too late. The second round waits for that
    // member, so the leader learns of the delay. One more is for a peon that is a value behind the majority.
    private const int MaxCommitsPerRead = 3;

    private readonly Dictionary<MemberProcess, WaitingRead> _reads = [];

    /// <summary>Call after each event of the member.</summary>
    public void After(MemberProcess member)
    {
        if (member.Member?.View is { Role: QuorumRole.Leader or QuorumRole.Peon } view && !view.IsReadable(member.LocalTime))
        {
            _reads.TryAdd(member, new WaitingRead(cluster.Events.Now));
        }
    }

    /// <summary>The member serves its waiting reads, or its quorum has changed.</summary>
    public void EndWait(MemberProcess member) => _reads.Remove(member);

    /// <summary>
    /// A lease that is lost restarts the count, because the leader cannot notice that. The real messenger loses messages only together
    /// with the connection, which ends the quorum.
    /// </summary>
    public void Lost(MemberProcess receiver, object message)
    {
        if (message is PaxosMessage { Operation: PaxosOperation.Commit or PaxosOperation.Lease } && _reads.ContainsKey(receiver))
        {
            _reads[receiver] = new WaitingRead(cluster.Events.Now);
        }
    }

    /// <summary>Counts the rounds of a leader, but not the versions that it copies from its peons during a recovery.</summary>
    public void Passed(MemberProcess committer, Failpoint failpoint)
    {
        if (failpoint != Failpoint.Paxos7CommitWritten || committer.Member?.View is not { } leader)
        {
            return;
        }

        foreach (var member in cluster.Members.Where(member => member.Member?.View.Epoch == leader.Epoch))
        {
            if (_reads.TryGetValue(member, out var read) && cluster.Events.Now - read.Since > burst && ++read.Commits > MaxCommitsPerRead)
            {
                throw new InvariantException(
                    $"(r) at {cluster.Events.Now.TotalSeconds:F6} s mon.{member.Name} has served no read during {read.Commits} commits "
                    + $"and {(cluster.Events.Now - read.Since).TotalSeconds:F1} s");
            }
        }
    }

    private sealed class WaitingRead(TimeSpan since)
    {
        public TimeSpan Since => since;

        public int Commits { get; set; }
    }
}
