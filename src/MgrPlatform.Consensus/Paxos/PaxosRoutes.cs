using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>Checks the epoch and the sender of Paxos messages, and dispatches them according to the member's role.</summary>
internal sealed class PaxosRoutes(
    MachineContext context, PaxosLeader leader, PaxosPeon peon, LeaseHolders holders, Membership membership, QuorumMachine machine)
{
    public void OnPaxos(int from, PaxosMessage message)
    {
        if (message.Epoch > machine.Epoch && machine.Quorum.Contains(from))
        {
            context.RequestTransition(Transition.Bootstrap, "Paxos is in a later epoch");
        }
        else if (message.Epoch != machine.Epoch)
        {
            context.Drop(DropReason.WrongEpoch);
        }
        else if (machine.Role == QuorumRole.Leader && from != context.Rank && machine.Quorum.Contains(from))
        {
            leader.OnMessage(from, message);
        }
        else if (machine.Role == QuorumRole.Peon && from == machine.Leader)
        {
            if (message.Operation == PaxosOperation.Begin)
            {
                holders.OnOldLeasesExpired(machine.Epoch, machine.Quorum);
            }

            peon.OnMessage(message);
            membership.MarkJoined();
        }
        else
        {
            context.Drop(machine.IsInQuorum ? DropReason.WrongSender : DropReason.WrongRole);
        }
    }
}
