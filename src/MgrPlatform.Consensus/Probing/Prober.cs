using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Probing;

/// <summary>Sends probes, and counts the members that could form a quorum with this one.</summary>
internal sealed class Prober(MachineContext context)
{
    private const int MaxHints = 64;
    private readonly SortedSet<int> _outsideQuorum = [];
    private readonly List<string> _hints = [];
    private readonly Dictionary<string, bool> _everJoined = [];

    /// <summary>Whether any peer has reported cluster history, which means that this is not a new cluster.</summary>
    public bool KnowsOfQuorum => _everJoined.Values.Any(static joined => joined);

    public bool IsKnownNew(string address) => _everJoined.TryGetValue(address, out var joined) && !joined;

    public void AddHint(string address)
    {
        if (_hints.Count < MaxHints
            && address != context.Identity.Address
            && context.Map.RankOf(address) == QuorumMap.NoRank
            && !_hints.Contains(address))
        {
            _hints.Add(address);
        }
    }

    public void NoteJoined(string address, bool hasEverJoined)
    {
        if (_everJoined.Count < MaxHints * 2 || _everJoined.ContainsKey(address))
        {
            _everJoined[address] = hasEverJoined;
        }
    }

    public void Start(ProbeMessage probe, bool countsItself)
    {
        _outsideQuorum.Clear();
        if (context.Rank != QuorumMap.NoRank && countsItself)
        {
            _outsideQuorum.Add(context.Rank);
        }

        _hints.RemoveAll(hint => context.Map.RankOf(hint) != QuorumMap.NoRank);
        context.BeginRound(QuorumTimer.Probe, context.Options.ProbeTimeout, steps: 2); // No backoff: a late reply counts in the next round.
        foreach (var member in context.Map.Members.Where(member => member.Address != context.Identity.Address))
        {
            context.SendTo(member.Address, probe);
        }

        foreach (var hint in _hints)
        {
            context.SendTo(hint, probe);
        }
    }

    /// <summary>
    /// Records a reply from a member outside any quorum. Returns true if such members, including this one, now form a majority.
    /// </summary>
    public bool AddOutside(int rank)
    {
        _outsideQuorum.Add(rank);
        return _outsideQuorum.Count >= context.Map.Majority && _outsideQuorum.Contains(context.Rank);
    }

    /// <summary>
    /// After this member's removal, records that a remaining member has the new monmap. Returns true once a majority has it.
    /// </summary>
    public bool AddSuccessor(int rank)
    {
        _outsideQuorum.Add(rank);
        return _outsideQuorum.Count >= context.Map.Majority;
    }
}
