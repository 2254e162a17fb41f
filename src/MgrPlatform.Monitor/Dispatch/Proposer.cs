using MgrPlatform.Consensus;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Proposes pending states to the quorum: all services that have changes go into one transaction, and waiters are notified of the outcome.
/// While one is in flight, its services take no changes; the requests that come meanwhile go into the next one together. A
/// <see cref="PaxosService.IsPaced"/> service joins a proposal only when it is due itself.
/// </summary>
internal sealed class Proposer(MonitorContext monitor, ReplyCache replies)
{
    // What is far larger keeps the members from telling each other that they live, and after the election it would be as large again.
    private const long MaxValueSize = 1024 * 1024;

    private readonly SortedDictionary<long, Flight> _flights = [];
    private readonly Dictionary<PaxosService, List<Waiter>> _gathering = [];
    private readonly List<Waiter> _withoutChange = [];
    private readonly HashSet<RequestIdentity> _awaited = [];
    private long _lastTicket;
    private long _gathered;
    private long _gatheredPaced;

    /// <summary>When the next proposal is due; null when nothing is pending. Answers alone gather while another is on its way.</summary>
    public TimeSpan? Due => _withoutChange.Count > 0 && _flights.Count == 0 ? TimeSpan.Zero
        : monitor.PaxosServices.Select(static service => service.ProposeAt).Min() is not { } due ? null
        : HasRoom ? due
        : TimeSpan.Zero;

    /// <summary>False when what has gathered is enough for one proposal: what else there is waits for the next.</summary>
    public bool HasRoom => _gathered < MaxValueSize;

    /// <summary>Calls <paramref name="finished"/> once, when what is pending at a service is committed (true) or not (false).</summary>
    /// <param name="size">Of the request, in bytes: about what it adds to the proposal.</param>
    /// <param name="reply">What is then answered, and is committed with it; null for a request that may be done twice.</param>
    public void WaitFor(PaxosService service, int size, RecordedReply? reply, Action<bool> finished)
    {
        if (!_gathering.TryGetValue(service, out var waiters))
        {
            _gathering[service] = waiters = [];
        }

        _gathered += size;
        _gatheredPaced += service.IsPaced ? size : 0;
        waiters.Add(new Waiter(reply, finished));
        if (reply is not null)
        {
            _awaited.Add(reply.Request);
        }
    }

    /// <summary>As <see cref="WaitFor"/>, for a request that changed nothing: only its answer is committed.</summary>
    public void Record(RecordedReply reply, Action<bool> finished)
    {
        _gathered += reply.Size;
        _withoutChange.Add(new Waiter(reply, finished));
        _awaited.Add(reply.Request);
    }

    /// <summary>Whether a copy of this request has been done here, and is not committed yet.</summary>
    public bool IsAwaited(RequestIdentity request) => _awaited.Contains(request);

    /// <summary>We lead, and know all that was committed.</summary>
    public void BeginLeading() => replies.BeginLeading();

    /// <summary>The next proposal, if one is due.</summary>
    public (long Ticket, MonitorTransaction Value)? Take()
    {
        if (!monitor.IsWriteable || Due is not { } due || due > monitor.Elapsed)
        {
            return null;
        }

        var services = monitor.PaxosServices.Where(JoinsNextProposal).ToList();
        var transaction = new MonitorTransaction();
        var flight = new Flight(services, [.. _withoutChange]);
        _withoutChange.Clear();
        _gatheredPaced = services.Any(static service => service.IsPaced) ? 0 : _gatheredPaced;
        _gathered = _gatheredPaced;
        foreach (var service in services)
        {
            service.Encode(transaction);
            if (_gathering.Remove(service, out var waiters))
            {
                flight.Waiters.AddRange(waiters);
            }
        }

        replies.Encode(transaction, [.. flight.Waiters.Select(static waiter => waiter.Reply).OfType<RecordedReply>()]);
        var ticket = ++_lastTicket;
        _flights[ticket] = flight;
        return (ticket, transaction);
    }

    public void Finish(long ticket, ProposalOutcome outcome)
    {
        if (!_flights.Remove(ticket, out var flight))
        {
            return;
        }

        if (monitor.IsWriteable)
        {
            foreach (var service in flight.Services)
            {
                service.BeginLeading();
            }
        }

        Finish(flight.Waiters, outcome == ProposalOutcome.Committed);
    }

    /// <summary>We lead no more: what had gathered is thrown away. What is on its way is answered by the quorum.</summary>
    public void EndLeading()
    {
        foreach (var service in monitor.PaxosServices)
        {
            service.EndLeading();
        }

        var waiters = monitor.PaxosServices.Where(_gathering.ContainsKey).SelectMany(service => _gathering[service])
            .Concat(_withoutChange).ToList();
        _gathering.Clear();
        _withoutChange.Clear();
        (_gathered, _gatheredPaced) = (0, 0);
        Finish(waiters, isCommitted: false);
    }

    // Services that are not due yet are taken along. A paced one is only if its requests are the main reason that there is no room.
    private bool JoinsNextProposal(PaxosService service) => service.ProposeAt is { } due
        && (!service.IsPaced || due <= monitor.Elapsed || (!HasRoom && _gatheredPaced >= MaxValueSize / 2));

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

    private sealed record Flight(IReadOnlyList<PaxosService> Services, List<Waiter> Waiters);
}
