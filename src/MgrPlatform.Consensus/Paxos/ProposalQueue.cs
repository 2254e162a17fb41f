using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>The proposals that are queued for the next Paxos round, and those in the current round.</summary>
internal sealed class ProposalQueue(MachineContext context)
{
    private readonly List<QuorumInput.Proposed> _waiting = [];
    private readonly List<long> _inFlight = [];

    public bool HasWaiting => _waiting.Count > 0;

    public void Add(QuorumInput.Proposed proposal)
    {
        if (_waiting.Count >= context.Options.MaxWaitingProposals)
        {
            Finish(proposal.Ticket, ProposalOutcome.Again, 0);
            return;
        }

        _waiting.Add(proposal);
    }

    /// <summary>Appends all queued proposals to one value and marks them as in flight.</summary>
    public void TakeInto(StoreTransactionBuilder value)
    {
        foreach (var proposal in _waiting)
        {
            value.Append(proposal.Transaction);
            _inFlight.Add(proposal.Ticket);
        }

        _waiting.Clear();
    }

    public void Committed(ulong version)
    {
        foreach (var ticket in _inFlight)
        {
            Finish(ticket, ProposalOutcome.Committed, version);
        }

        _inFlight.Clear();
    }

    public void AbortAll()
    {
        foreach (var ticket in _inFlight)
        {
            Finish(ticket, ProposalOutcome.Unknown, 0);
        }

        foreach (var proposal in _waiting)
        {
            Finish(proposal.Ticket, ProposalOutcome.Again, 0);
        }

        _inFlight.Clear();
        _waiting.Clear();
    }

    public void Refuse(long ticket) => Finish(ticket, ProposalOutcome.Again, 0);

    private void Finish(long ticket, ProposalOutcome outcome, ulong version) =>
        context.Emit(new QuorumEffect.ProposalFinished(ticket, outcome, version));
}
