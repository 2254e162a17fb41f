using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Members;

/// <summary>
/// Decides whether this member alone is guaranteed to have every acknowledged value. In a monmap of one or two members, every
/// majority contains every member, so each has all committed values on disk. The other member, if it is new or has lost its store,
/// may therefore sync from this one although there is no quorum.
/// </summary>
internal sealed class Witness(MachineContext context, PaxosLog log, Membership membership)
{
    /// <summary>Whether the empty member at this address may sync from this member as if it were a quorum.</summary>
    public bool CanProvideFor(string address)
    {
        var rank = context.Map.RankOf(address);
        return rank != QuorumMap.NoRank && rank != context.Rank && IsInEveryMajority && IsMapCurrent;
    }

    /// <summary>
    /// The member must also have been in a quorum. One that has only synced may lack a value that was accepted but not yet known to
    /// be committed.
    /// </summary>
    private bool IsInEveryMajority =>
        context.Rank != QuorumMap.NoRank && context.Map.Members.Count <= context.Options.WitnessedMembers
        && membership.IsTrusted && membership.HasJoined && log.Last > 0;

    /// <summary>
    /// The monmap must come from this member's own log, because one adopted from a peer may be newer than the local data. There
    /// must also be no pending monmap change: it may already be committed and add members that can form a majority without this
    /// one.
    /// </summary>
    private bool IsMapCurrent =>
        context.Store.GetNumber(StoreKeys.MonMap, StoreKeys.LastCommitted) == context.Map.Epoch
        && log.Pending?.Transaction.Operations.Any(static operation => operation.Prefix == StoreKeys.MonMap) != true;
}
