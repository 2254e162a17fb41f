using System.Globalization;
using MgrPlatform.Consensus;
using MgrPlatform.Simulation.Members;

namespace MgrPlatform.Simulation.Faults;

/// <summary>What an operator does to the members, and what may happen to their stores.</summary>
public sealed partial class FaultPlanner
{
    private const int MaxMembers = 5;

    private string WipeStore(MemberProcess victim)
    {
        if (!_losses.MayLose(victim) && !_losses.MayLoseOneOfTwo(victim))
        {
            return "";
        }

        victim.Crash();
        victim.Wipe();
        if (random.Chance(0.4))
        {
            victim.KillAt((Failpoint)(101 + random.Below(10)));
        }

        RestartLater(victim, TimeSpan.FromSeconds(3));
        AgainLater(victim, TimeSpan.FromSeconds(8));
        return "wiped store";
    }

    private string AddMember()
    {
        var names = cluster.NewestMap.Members.Count;
        if (names >= MaxMembers || cluster.Leader is null)
        {
            return "";
        }

        var process = cluster.Members.FirstOrDefault(static member => member.IsRemoved);
        if (process is null)
        {
            if (cluster.Members.Count >= MaxMembers + 2)
            {
                return "";
            }

            process = cluster.AddProcess();
        }

        process.BeginNew();
        if (options.AreFaultsAimed && random.Chance(0.5))
        {
            return Announce(process, cluster.Leader);
        }

        process.Start();
        return "member added";
    }

    private string RemoveMember()
    {
        if (cluster.Leader is not { } leader || leader.Member!.View.Map is not { Members.Count: > 1 } map)
        {
            return "";
        }

        if (_losses.IsAnyStoreInDoubt(map))
        {
            return ""; // An operator first brings back what was lost, or too few may be left who know everything.
        }

        var name = random.Pick(map.Members).Name;
        if (leader.Member!.View.Quorum.Count(rank => map.Members[rank].Name != name) <= (map.Members.Count - 1) / 2)
        {
            return ""; // Monitors refuse it: the rest could not even take it back.
        }

        leader.Deliver(12, 0, life => life.Remove(name, leader.LocalTime));
        return "member removed";
    }

    /// <summary>
    /// The operator's other order: first into the monmap, then started. The leader refuses a member that would cost the quorum, but for
    /// the second one, which always does. Until it has copied, a store that is lost may be one too many.
    /// </summary>
    private string Announce(MemberProcess process, MemberProcess leader)
    {
        var view = leader.Member!.View;
        var members = view.Map.Members.Count + 1;
        if (members > 2 && (view.Quorum.Count <= members / 2 || _losses.IsAnyStoreInDoubt(view.Map)))
        {
            process.Start();
            return "member added";
        }

        leader.Deliver(13, process.Index, life => life.Add(process.Name, process.Address, leader.LocalTime));
        if (random.Chance(0.3))
        {
            process.KillAt((Failpoint)(101 + random.Below(10)));
        }

        RestartLater(process, TimeSpan.FromSeconds(5));
        AgainLater(process, TimeSpan.FromSeconds(10));
        return "member announced";
    }
}
