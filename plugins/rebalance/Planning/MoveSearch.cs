namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Finds the move that relieves one OSD most for each byte that it adds to the plan.</summary>
/// <param name="goal">The utilization below which relief is worth nothing.</param>
/// <param name="maxCost">The bytes that the move may add to the plan.</param>
internal sealed class MoveSearch(Layout layout, OsdGroup group, PoolGuard? guard, OsdLoad source, double goal, long maxCost)
{
    private const int QuickPartners = 16;
    private const int MaxPartners = 256;

    /// <summary>A move must reach the goal or lower the utilization by this share, so that the search ends.</summary>
    private const double MinProgress = 0.0002;

    private const double UpmapRemovalBonus = 1.5;
    private const double PoolSkewPenalty = 0.7;

    private readonly double _maxPeak = Math.Max(goal, source.Utilization * (1 - MinProgress));

    // Each move counts as some extra bytes. Otherwise many tiny moves would beat one large move, and each needs an upmap.
    private readonly double _overhead = 1 + (0.25 * source.Used / Math.Max(1, source.ShardCount));

    private readonly HashSet<int> _closedDomains = [];
    private Move? _best;
    private double _bestScore;

    /// <summary>Whether every byte of the best move so far relieves the source.</summary>
    private bool WastesNothing => _best is { } move && Relief(move.Peak()) >= 0.99 * move.Cost;

    public Move? Find()
    {
        foreach (var shard in source.Shards)
        {
            if (shard.Home != source.Id && group.Contains(shard.Home))
            {
                Consider(new Move(shard, layout[shard.Home]));
            }
        }

        foreach (var partner in group.Emptiest(QuickPartners).Where(IsWithinReach))
        {
            TryMoves(partner);
            if (WastesNothing)
            {
                return _best;
            }
        }

        foreach (var partner in Eligible(group.Emptiest(QuickPartners).Where(IsWithinReach).Concat(PlannedPartners())))
        {
            TryRevisions(partner);
        }

        return _best ?? Widen(TryMovesAndRevisions) ?? Widen(TryAllPairs);
    }

    // With three racks and three replicas, no shard can leave its rack. Trying one OSD of each other rack is enough to see that.
    private bool IsWithinReach(OsdLoad partner)
    {
        var domain = group.DomainOf(partner);
        if (!_closedDomains.Contains(domain) && !source.Shards.Exists(shard => layout.IsLegal(shard, partner)))
        {
            _closedDomains.Add(domain);
        }

        return !_closedDomains.Contains(domain);
    }

    private IEnumerable<OsdLoad> PlannedPartners() =>
        source.Outgoing.Select(static shard => shard.Osd).Concat(source.Incoming.Select(shard => layout[shard.Origin])).Take(QuickPartners);

    private IEnumerable<OsdLoad> Eligible(IEnumerable<OsdLoad> osds) =>
        osds.Where(osd => osd != source && group.Contains(osd.Id)).Distinct();

    private Move? Widen(Action<OsdLoad> tryPartner)
    {
        var partners = group.Emptiest(MaxPartners).Concat(group.Neighbors(source).Take(QuickPartners));
        foreach (var batch in Eligible(partners).Chunk(QuickPartners).TakeWhile(_ => _best is null))
        {
            Array.ForEach(batch, tryPartner);
        }

        return _best;
    }

    private void TryMoves(OsdLoad partner)
    {
        for (var index = source.Shards.Count - 1; index >= 0; index--)
        {
            Consider(new Move(source.Shards[index], partner));
        }
    }

    // A swap shifts only the difference of two shards, which is finer than any move. It costs little if one of them moves anyway.
    private void TryRevisions(OsdLoad partner)
    {
        TryPairs(source.Shards, partner, Legal(partner.Incoming, source), source);
        TryPairs(source.Incoming, partner, partner.Shards, source);
    }

    private void TryMovesAndRevisions(OsdLoad partner)
    {
        TryMoves(partner);
        TryRevisions(partner);
    }

    // A detour helps if the rules allow none of the source's own shards on the emptiest OSD.
    private void TryAllPairs(OsdLoad partner)
    {
        var shards = Legal(source.Shards, partner);
        if (shards.Count == 0)
        {
            return;
        }

        foreach (var passedTo in group.Emptiest(1).Append(source).Where(osd => osd != partner))
        {
            TryPairs(shards, partner, Legal(partner.Shards, passedTo), passedTo);
        }
    }

    private List<Shard> Legal(List<Shard> shards, OsdLoad target) => shards.FindAll(shard => layout.IsLegal(shard, target));

    /// <summary>Pairs each shard with the partner's shards that are closest to the ideal size. Both lists are sorted by size.</summary>
    private void TryPairs(List<Shard> shards, OsdLoad partner, List<Shard> passable, OsdLoad passedTo)
    {
        var toEqualize = (source.Utilization - partner.Utilization) / ((1 / source.Size) + (1 / partner.Size));
        var difference = Math.Min(toEqualize, Relief(goal));
        var closest = 0;
        foreach (var shard in shards)
        {
            while (closest < passable.Count && passable[closest].Bytes < shard.Bytes - difference)
            {
                closest++;
            }

            for (var index = Math.Max(0, closest - 2); index < Math.Min(passable.Count, closest + 2); index++)
            {
                Consider(new Move(shard, partner, passable[index], passedTo));
            }
        }
    }

    private double Relief(double peak) => (source.Utilization - Math.Max(peak, goal)) * source.Size;

    private void Consider(in Move move)
    {
        var peak = move.Peak();
        if (peak > _maxPeak || move.Cost > maxCost)
        {
            return;
        }

        // Checking the rules takes longest, so it comes last.
        var score = Preference(move.Shard, move.Partner) * Relief(peak) / (Math.Max(0, move.Cost) + _overhead);
        if (score > _bestScore && IsAllowed(move))
        {
            (_best, _bestScore) = (move, score);
        }
    }

    // OSDs stay level for longer if each has its share of every pool, because pools grow at different rates.
    private double Preference(Shard shard, OsdLoad target)
    {
        if (target.Id == shard.Home)
        {
            return UpmapRemovalBonus;
        }

        var skewsPool = (target.PartBytes[shard.Part] + shard.Bytes) / target.Size > source.PartBytes[shard.Part] / source.Size;
        return skewsPool ? PoolSkewPenalty : 1;
    }

    private bool IsAllowed(in Move move)
    {
        // The two moves are checked separately, which is valid only for different PGs.
        if (move.Shard.Pg == move.Passed?.Pg || !CanTake(move.Partner, move.Shard, move.Passed))
        {
            return false;
        }

        return move.Passed is null || CanTake(move.PassedTo!, move.Passed, move.PassedTo == source ? move.Shard : null);
    }

    private bool CanTake(OsdLoad osd, Shard shard, Shard? leaving) =>
        Layout.HasRoom(osd, shard, leaving) && layout.IsLegal(shard, osd) && (guard is null || guard.Allows(osd, shard, leaving));
}
