using MgrPlatform.Consensus;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Proposes the services' pending changes to the quorum as one transaction, and notifies the waiting requests of the outcome. A
/// service accepts no changes while its proposal is in flight, so the requests that arrive meanwhile are batched into the next one.
/// A <see cref="PaxosService.IsPaced"/> service normally joins a proposal only when its own deadline has passed.
/// </summary>
internal sealed class Proposer(MonitorContext monitor, ReplyCache replies)
{
    // A much larger proposal would delay heartbeats enough to cause an election, and would be just as large when it is retried.
    private const long MaxValueSize = 1024 * 1024;

    private readonly SortedDictionary<long, Proposal> _inFlight = [];
    private readonly Dictionary<PaxosService, List<Waiter>> _pendingWaiters = [];
    private readonly List<Waiter> _withoutChange = [];
    private readonly HashSet<RequestIdentity> _awaited = [];
    private long _lastTicket;
    private long _pendingBytes;
    private long _pendingPacedBytes;
    private bool _isTrimDue;

    /// <summary>
    /// When the next proposal is due; null if none is. Replies that have no state change are due at once if no proposal is in
    /// flight, and are batched otherwise.
    /// </summary>
    public TimeSpan? Due
    {
        get
        {
            if ((_withoutChange.Count > 0 || _isTrimDue) && _inFlight.Count == 0)
            {
                return TimeSpan.Zero;
            }

            if (monitor.PaxosServices.Select(static service => service.ProposeAt).Min() is not { } due)
            {
                return null;
            }

            return HasRoom ? due : TimeSpan.Zero;
        }
    }

    /// <summary>False once the pending changes fill a proposal. Further requests must wait for the next one.</summary>
    public bool HasRoom => _pendingBytes < MaxValueSize;

    /// <summary>
    /// Calls <paramref name="finished"/> exactly once: with true when the service's pending changes are committed, or with false if
    /// this monitor cannot confirm that. After false, another leader may still commit them.
    /// </summary>
    /// <param name="size">The request's size in bytes, as an estimate of what it adds to the proposal.</param>
    /// <param name="reply">The reply to commit together with the changes; null for a request that is safe to run twice.</param>
    public void WaitFor(PaxosService service, int size, RecordedReply? reply, Action<bool> finished)
    {
        if (!_pendingWaiters.TryGetValue(service, out var waiters))
        {
            _pendingWaiters[service] = waiters = [];
        }

        _pendingBytes += size;
        _pendingPacedBytes += service.IsPaced ? size : 0;
        waiters.Add(new Waiter(reply, finished));
        if (reply is not null)
        {
            _awaited.Add(reply.Request);
        }
    }

    /// <summary>Like <see cref="WaitFor"/>, for a request that changed nothing: only its reply is committed.</summary>
    public void Record(RecordedReply reply, Action<bool> finished)
    {
        _pendingBytes += reply.Size;
        _withoutChange.Add(new Waiter(reply, finished));
        _awaited.Add(reply.Request);
    }

    /// <summary>Whether this leader has already run this request and is waiting for its commit.</summary>
    public bool IsAwaited(RequestIdentity request) => _awaited.Contains(request);

    /// <summary>Called when this monitor has become the leader and has recovered all committed values.</summary>
    public void BeginLeading() => replies.BeginLeading();

    /// <summary>Called with every tick, so that a service's old versions are also trimmed while it commits nothing.</summary>
    public void CheckTrimming() => _isTrimDue = monitor.PaxosServices.Any(static service => service.CanTrim);

    /// <summary>Builds and returns the next proposal, or null if none is due.</summary>
    public (long Ticket, MonitorTransaction Value)? Take()
    {
        if (!monitor.IsWriteable || Due is not { } due || due > monitor.Elapsed)
        {
            return null;
        }

        var services = monitor.PaxosServices.Where(JoinsNextProposal).ToList();
        var transaction = new MonitorTransaction();
        var proposal = new Proposal(services, [.. _withoutChange]);
        _withoutChange.Clear();
        if (services.Any(static service => service.IsPaced))
        {
            _pendingPacedBytes = 0;
        }

        _pendingBytes = _pendingPacedBytes;
        foreach (var service in services)
        {
            service.Encode(transaction);
            if (_pendingWaiters.Remove(service, out var waiters))
            {
                proposal.Waiters.AddRange(waiters);
            }
        }

        var trimmed = _isTrimDue ? monitor.PaxosServices.Where(static service => service.CanTrim).ToList() : [];
        _isTrimDue = false;
        trimmed.ForEach(service => service.EncodeTrim(transaction));
        if (services.Count == 0 && proposal.Waiters.Count == 0 && trimmed.Count == 0)
        {
            return null; // The versions that were to be trimmed are needed again.
        }

        replies.Encode(transaction, [.. proposal.Waiters.Select(static waiter => waiter.Reply).OfType<RecordedReply>()]);
        var ticket = ++_lastTicket;
        _inFlight[ticket] = proposal;
        return (ticket, transaction);
    }

    public void Finish(long ticket, ProposalOutcome outcome)
    {
        if (!_inFlight.Remove(ticket, out var proposal))
        {
            return;
        }

        if (monitor.IsWriteable)
        {
            foreach (var service in proposal.Services)
            {
                service.BeginLeading();
            }
        }

        Finish(proposal.Waiters, outcome == ProposalOutcome.Committed);
    }

    /// <summary>
    /// Called when this monitor's role changes. Discards the changes that were not proposed yet, and fails their waiters. The
    /// quorum state machine still reports the outcome of each proposal that is in flight.
    /// </summary>
    public void EndLeading()
    {
        foreach (var service in monitor.PaxosServices)
        {
            service.EndLeading();
        }

        var waiters = monitor.PaxosServices.Where(_pendingWaiters.ContainsKey).SelectMany(service => _pendingWaiters[service])
            .Concat(_withoutChange).ToList();
        _isTrimDue = false;
        _pendingWaiters.Clear();
        _withoutChange.Clear();
        _pendingBytes = 0;
        _pendingPacedBytes = 0;
        Finish(waiters, isCommitted: false);
    }

    // A service with pending changes joins the proposal even if it is not due yet. A paced service joins early only if the proposal
    // is full and paced requests account for at least half of the size limit.
    private bool JoinsNextProposal(PaxosService service) => service.ProposeAt is { } due
        && (!service.IsPaced || due <= monitor.Elapsed || (!HasRoom && _pendingPacedBytes >= MaxValueSize / 2));

    private void Finish(List<Waiter> waiters, bool isCommitted)
    {
        foreach (var waiter in waiters)
        {
            if (waiter.Reply is { } reply)
            {
                _awaited.Remove(reply.Request);
            }

            waiter.Finished(isCommitted);
        }
    }

    private readonly record struct Waiter(RecordedReply? Reply, Action<bool> Finished);

    private sealed record Proposal(IReadOnlyList<PaxosService> Services, List<Waiter> Waiters);
}
