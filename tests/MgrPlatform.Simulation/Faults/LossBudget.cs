using System.Globalization;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Simulation.Members;

namespace MgrPlatform.Simulation.Faults;

/// <summary>Which stores may be lost without losing what no quorum could keep.</summary>
internal sealed class LossBudget(Cluster cluster, SimulationOptions options)
{
    public bool IsAnyStoreInDoubt(QuorumMap map) =>
        cluster.Members.Any(member => (member.IsWiped || member.IsDiskLying) && map.RankOf(member.Address) >= 0);

    /// <summary>
    /// Whether its store may be lost: with those that lost theirs and are not back, the rest must be a majority, or nothing could be kept
    /// by anybody. A cluster that has not begun has nothing to lose, and nobody could tell the loss from a new member.
    /// </summary>
    public bool MayLose(MemberProcess victim)
    {
        var map = cluster.NewestMap;
        var lost = cluster.Members.Count(
            member => (member.IsWiped || member.IsDiskLying) && member != victim && map.RankOf(member.Address) >= 0);
        var joined = cluster.Members.Count(
            member => member.LastSeen > 0 && !member.IsWiped && map.RankOf(member.Address) >= 0 && member.IsAlive);
        return !victim.IsRemoved
            && lost + 1 <= (map.Members.Count - 1) / 2
            && joined == map.Members.Count - lost
            && map.RankOf(victim.Address) >= 0
            && cluster.Members.All(member => !member.IsAlive || member.Member!.View.Map.Epoch == map.Epoch);
    }

    /// <summary>
    /// Of two members one may be lost, for the other has everything: unless that one is about to take in a third, who could go on with the
    /// one that is lost.
    /// </summary>
    public bool MayLoseOneOfTwo(MemberProcess victim)
    {
        var map = cluster.NewestMap;
        return options.AreFaultsAimed
            && map.Members.Count == 2
            && map.RankOf(victim.Address) >= 0
            && !victim.IsDiskLying
            && cluster.Members.All(member => !member.IsAlive || member.Member!.View.Map.Epoch == map.Epoch)
            && cluster.Members.Any(other => other != victim && map.RankOf(other.Address) >= 0 && Keeps(other, map.Epoch));
    }

    private static bool Keeps(MemberProcess member, uint epoch)
    {
        if (member is not { IsAlive: true, IsWiped: false, IsDiskLying: false, LastSeen: > 0 }
            || member.Store.Get(StoreKeys.Monitor, StoreKeys.Joined) is null
            || member.Store.HasUnsynced(StoreKeys.MonMap) || member.Store.HasUnsynced(StoreKeys.Monitor))
        {
            return false;
        }

        var committed = member.Store.Get(StoreKeys.MonMap, epoch.ToString(CultureInfo.InvariantCulture));
        var accepted = member.Store.Get(
            StoreKeys.Paxos, (member.Member!.View.LastCommitted + 1).ToString(CultureInfo.InvariantCulture));
        return committed is not null && accepted.AsSpan().IndexOf("monmap"u8) < 0;
    }
}
