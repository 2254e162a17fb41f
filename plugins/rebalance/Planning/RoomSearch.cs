namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>
/// Places shards whose only legal targets the plan has already filled, by redirecting planned moves. Without it, whether a tight drain
/// fits would depend on the order of its shards, and a new plan for a running drain could fail.
/// </summary>
internal sealed class RoomSearch(Layout layout)
{
    // A failed search removes the OSDs that it reached, so that a drain that does not fit is still refused quickly.
    private List<OsdLoad> _targets = layout.EmptiestFirst.FindAll(static osd => osd.CanReceive);

    /// <summary>Moves all of these shards of one PG, or none.</summary>
    public bool TryPlace(IEnumerable<Shard> shards)
    {
        var checkpoint = layout.Checkpoint;
        if (shards.All(TryPlace))
        {
            return true;
        }

        layout.RollBack(checkpoint);
        return false;
    }

    private bool TryPlace(Shard shard)
    {
        List<OsdLoad> unvisited = [.. _targets];
        Queue<Chain> chains = new([new Chain(shard, Previous: null)]);
        while (chains.TryDequeue(out var chain))
        {
            var legal = unvisited.FindAll(osd => layout.IsLegal(chain.Shard, osd));
            if (legal.Find(osd => Layout.HasRoom(osd, chain.Shard)) is { } target)
            {
                Apply(chain, target);
                return true;
            }

            foreach (var osd in legal)
            {
                unvisited.Remove(osd);

                // Each move is checked separately, which is valid only for different PGs.
                foreach (var planned in osd.Incoming.Where(other => Layout.HasRoom(osd, chain.Shard, other) && !chain.HasPgOf(other)))
                {
                    chains.Enqueue(new Chain(planned, chain));
                }
            }
        }

        _targets = unvisited;
        return false;
    }

    private void Apply(Chain chain, OsdLoad target)
    {
        for (var link = chain; link is not null; link = link.Previous)
        {
            var freed = link.Shard.Osd;
            layout.Move(link.Shard, target);
            target = freed;
        }
    }

    /// <param name="Previous">Its shard takes the place of <paramref name="Shard"/>.</param>
    private sealed record Chain(Shard Shard, Chain? Previous)
    {
        public bool HasPgOf(Shard other) => Shard.Pg == other.Pg || (Previous?.HasPgOf(other) ?? false);
    }
}
