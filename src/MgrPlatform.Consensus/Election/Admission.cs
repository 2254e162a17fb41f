namespace MgrPlatform.Consensus.Election;

/// <summary>
/// Decides whether a leader interrupts its working quorum with an election, so that another member can join. The decision uses only
/// what this member has observed, so an outsider cannot force elections by asking more often.
/// </summary>
internal sealed class Admission(MachineContext context)
{
    // An operator restarts a monitor once or twice, and a slow monitor can miss an election. Neither should delay its return.
    private const int FreeDepartures = 2;
    private const int FreeAttempts = 2;
    private const int MaxDoublings = 6;

    private static readonly TimeSpan StableMembership = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, History> _histories = [];

    /// <summary>Records who has joined and left. Peons do this too, because each of them may be the next leader.</summary>
    public void OnQuorumFormed(IReadOnlyList<int> quorum)
    {
        context.RemoveFormerMembers(_histories);
        foreach (var rank in context.OtherRanks)
        {
            var history = HistoryOf(rank);
            if (quorum.Contains(rank))
            {
                history.JoinedAt ??= context.Now;
                history.Attempts = 0;
            }
            else if (history.JoinedAt is { } joinedAt)
            {
                history.Departures = context.Now - joinedAt < StableMembership ? history.Departures + 1 : 1;
                history.JoinedAt = null;
                history.LeftAt = context.Now;
            }
        }
    }

    public bool MayJoin(int rank)
    {
        if (!context.Links.IsLinked(rank) || context.Disks.IsFailing(rank))
        {
            return false;
        }

        var history = HistoryOf(rank);
        var uptime = context.Links.Uptime(rank);
        var probation = context.Options.Probation;
        var hasPassedProbation = uptime >= probation && context.Now - history.LeftAt >= probation;
        if (history.Attempts <= FreeAttempts)
        {
            return history.Departures <= FreeDepartures || hasPassedProbation;
        }

        // A restart or a repaired link may have removed whatever made the earlier attempts fail.
        var sinceAttempt = context.Now - history.AttemptedAt;
        var hasReconnected = uptime < sinceAttempt;
        var backoff = context.Options.ElectionTimeout * (1 << Math.Min(history.Attempts - FreeAttempts, MaxDoublings));
        return hasPassedProbation && (hasReconnected || sinceAttempt >= backoff);
    }

    /// <summary>Returns true, and counts the attempt, if the leader should call an election for this member.</summary>
    public bool TryAdmit(int rank)
    {
        if (!MayJoin(rank))
        {
            context.Drop(DropReason.NotAdmitted);
            return false;
        }

        var history = HistoryOf(rank);
        history.Attempts++;
        history.AttemptedAt = context.Now;
        return true;
    }

    private History HistoryOf(int rank)
    {
        var address = context.Map.Members[rank].Address;
        if (!_histories.TryGetValue(address, out var history))
        {
            _histories[address] = history = new History();
        }

        return history;
    }

    private sealed class History
    {
        /// <summary>Null while the member is outside the quorum.</summary>
        public TimeSpan? JoinedAt { get; set; }

        public TimeSpan LeftAt { get; set; }

        /// <summary>How often the member has left the quorum since it last stayed for long.</summary>
        public int Departures { get; set; }

        /// <summary>How many elections were called for the member since it was last in the quorum.</summary>
        public int Attempts { get; set; }

        public TimeSpan AttemptedAt { get; set; }
    }
}
