using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>Sends the leader's leases and the commits that must precede them, and tracks which peons may be serving reads.</summary>
internal sealed class LeaseSender(MachineContext context, PaxosLog log, LeaseKeeper lease)
{
    private readonly HashSet<int> _acks = [];
    private readonly HashSet<int> _readers = []; // Peons that were granted a lease and have not accepted a value since.
    private readonly Dictionary<int, ulong> _heldPn = []; // By peon, the pn under which it holds the value; its commit can then omit it.
    private uint _epoch;
    private IReadOnlyList<int> _peons = [];
    private PaxosMessage? _unannounced; // A commit that has not been sent to the peons yet.
    private bool _grantsFollow;

    /// <summary>When a peon was last granted a lease.</summary>
    public TimeSpan GrantedAt { get; private set; }

    public bool HasReaders => _readers.Count > 0;

    public void Start(uint epoch, IReadOnlyList<int> peons)
    {
        _epoch = epoch;
        _peons = peons;
        _readers.Clear();
        _acks.Clear();
        _unannounced = null;
    }

    /// <summary>A begin implies the previous commit, so that one need not be sent any more.</summary>
    public void OnBegin()
    {
        _heldPn.Clear();
        _unannounced = null;
    }

    public void OnAccepted(int peon, ulong heldPn)
    {
        _heldPn[peon] = heldPn;
        _readers.Remove(peon); // The peon gave up its lease when it received the begin.
    }

    /// <summary>Sends the commit with a lease, or withholds both until leases are sent or the next round begins.</summary>
    public void OnCommitted(PaxosMessage commit, bool grants)
    {
        _unannounced = commit;
        if (grants)
        {
            AnnounceCommit(grants: true);
        }
    }

    /// <summary>Requests a new promise from every peon.</summary>
    /// <param name="grantsFollow">Whether <see cref="OnAck"/> asks for the extended lease to be granted.</param>
    public void Renew(bool grantsFollow = true)
    {
        if (_peons.Count == 0)
        {
            return;
        }

        _acks.Clear();
        _grantsFollow = grantsFollow;
        SendLeases();
        ScheduleRenewal();
        if (!context.IsSet(QuorumTimer.LeaseAckTimeout))
        {
            context.SetPeerTimeout(QuorumTimer.LeaseAckTimeout, context.Options.LeaseAckTimeout);
        }

        context.Pass(Failpoint.Paxos10LeaseSent);
    }

    /// <summary>Returns true if this acknowledgement completes a renewal, whose extended lease can now be granted.</summary>
    public bool OnAck(int from)
    {
        _acks.Add(from);
        if (_acks.Count < _peons.Count)
        {
            return false;
        }

        context.CancelTimer(QuorumTimer.LeaseAckTimeout);
        var grantsFollow = _grantsFollow;
        _grantsFollow = false;
        return grantsFollow;
    }

    public void SendLeases()
    {
        AnnounceCommit(grants: false);
        var grant = log.Message(_epoch, PaxosOperation.Lease);
        foreach (var peon in _peons)
        {
            context.Send(peon, Grant(peon, grant));
        }
    }

    public void ScheduleRenewal()
    {
        if (_peons.Count > 0)
        {
            context.SetTimer(QuorumTimer.LeaseRenew, context.Options.LeaseRenewInterval);
        }
    }

    private void AnnounceCommit(bool grants)
    {
        if (_unannounced is not { } commit)
        {
            return;
        }

        _unannounced = null;
        foreach (var peon in _peons)
        {
            var message = _heldPn.GetValueOrDefault(peon) == commit.Pn ? commit with { Values = new Dictionary<ulong, byte[]>() } : commit;
            context.Send(peon, grants ? Grant(peon, message) : message);
        }

        context.Pass(Failpoint.Paxos8CommitSent);
    }

    private PaxosMessage Grant(int peon, PaxosMessage message)
    {
        var end = lease.GrantFor(peon);
        if (end > TimeSpan.Zero)
        {
            _readers.Add(peon);
            GrantedAt = context.Now;
        }

        return message with { Lease = end };
    }
}
