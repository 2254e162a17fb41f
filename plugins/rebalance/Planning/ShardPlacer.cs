using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Finds new OSDs for some shards of one PG, and moves all of them in the layout or none.</summary>
internal sealed class ShardPlacer(Layout layout, PlacementPg pg)
{
    private const int MaxCandidates = 16;
    private const int MaxCandidatesIfTiny = 256;

    /// <summary>Bounds the search for buckets that have room for a whole group of shards.</summary>
    private const int MaxRetries = 64;

    /// <summary>A shard is tiny below this share of an OSD.</summary>
    private const double Tiny = 0.0001;

    private int _retries;
    private (Shard Shard, StuckPg Reason)? _failure;

    /// <returns>Why the shards cannot move; null if they have moved.</returns>
    public StuckPg? Place(IEnumerable<Shard> shards)
    {
        List<Shard> ordered = [.. shards.OrderBy(static shard => shard.Position)];

        // Shards that are about to leave do not count. Otherwise two that a rule keeps in one rack could never leave that rack.
        var mapped = pg.Mapped.ToArray();
        ordered.ForEach(shard => mapped[shard.Position] = PlacementModel.NoOsd);
        _retries = 0;
        _failure = null;
        return TryPlace(ordered, 0, mapped) ? null : _failure!.Value.Reason;
    }

    /// <summary>If a shard finds no other OSD in a bucket that it shares, the shards that share it leave too.</summary>
    public StuckPg? PlaceWithCompanions(List<Shard> shards)
    {
        var stuck = Place(shards);
        List<Shard> companions = [];
        while (stuck is not null && FindCompanions(_failure!.Value.Shard, [.. shards, .. companions]) is { Count: > 0 } more)
        {
            companions.AddRange(more);
            stuck = Place(shards.Concat(companions)) is null ? null : stuck;
        }

        // Taking a move back has listed them as movable.
        foreach (var shard in companions.Where(static shard => !shard.IsMoved))
        {
            shard.Osd.Shards.Remove(shard);
        }

        return stuck;
    }

    private List<Shard> FindCompanions(Shard shard, List<Shard> leaving)
    {
        var innermostFirst = SharedBuckets.Of(pg, shard.Position).Reverse();
        var positions = innermostFirst
            .Select(limit => SharedBuckets.CompanionsOf(pg, shard.Position, limit).Except(leaving.Select(static other => other.Position)))
            .FirstOrDefault(static staying => staying.Any());
        return [.. (positions ?? []).Select(position => new Shard(pg, position, shard.Part, layout[pg.Mapped[position]]))];
    }

    private bool TryPlace(List<Shard> shards, int index, int[] mapped)
    {
        if (index == shards.Count)
        {
            return true;
        }

        var shard = shards[index];
        var shared = SharedBuckets.Of(pg, shard.Position).LastOrDefault();
        HashSet<int> triedBuckets = [];
        var checkpoint = layout.Checkpoint;
        mapped[shard.Position] = shard.Origin;
        while (FindTarget(shard, mapped, osd => shared is null || !triedBuckets.Contains(shared.BucketOf[osd.Id])) is { } target)
        {
            layout.Move(shard, target);
            mapped[shard.Position] = target.Id;
            if (TryPlace(shards, index + 1, mapped))
            {
                return true;
            }

            layout.RollBack(checkpoint);
            mapped[shard.Position] = shard.Origin;
            if (shared is null || ++_retries > MaxRetries)
            {
                break;
            }

            triedBuckets.Add(shared.BucketOf[target.Id]);
        }

        _failure ??= (shard, Explain(shard, mapped));
        mapped[shard.Position] = PlacementModel.NoOsd;
        return false;
    }

    private OsdLoad? FindTarget(Shard shard, int[] mapped, Func<OsdLoad, bool> isUntried)
    {
        var targets = layout.EmptiestFirst.Where(osd => Layout.HasRoom(osd, shard) && isUntried(osd) && IsLegal(shard, osd, mapped));

        // A tiny shard does not change which OSD is the emptiest, so all of them would go to the same one.
        return shard.Bytes < Tiny * targets.FirstOrDefault()?.Size
            ? targets.Take(MaxCandidatesIfTiny).MinBy(static osd => (osd.ShardCount + 1) / osd.Size)
            : targets.Take(MaxCandidates).MinBy(osd => osd.UtilizationWith(shard.Bytes));
    }

    private bool IsLegal(Shard shard, OsdLoad osd, int[] mapped) =>
        Layout.IsLegal(shard, osd, mapped) && SharedBuckets.FitsBucketCount(pg, shard.Position, osd.Id, mapped);

    private StuckPg Explain(Shard shard, int[] mapped)
    {
        var legal = layout.Osds.FindAll(osd => layout.IsSelected(osd) && IsLegal(shard, osd, mapped));
        if (legal.Exists(static osd => !osd.IsKnown))
        {
            return new StuckPg(pg, StuckCause.UnknownSize, "the usage of an OSD that could take it is not reported yet");
        }

        if (legal.Find(osd => osd.CanReceive && Layout.HasBytes(osd, shard)) is { } crowded)
        {
            return new StuckPg(pg, StuckCause.TooManyPgs, $"the OSDs with space for it would exceed {PgLimit.Describe(crowded.Info)}");
        }

        if (legal.Exists(static osd => osd.CanReceive))
        {
            return new StuckPg(pg, StuckCause.NoSpace, "every OSD that could take it would reach backfillfull");
        }

        var reason = legal is [var lowered, ..]
            ? $"only OSDs with a very low weight could take it, such as {lowered.Name}; --ignore-weights allows them"
            : $"CRUSH rule '{pg.Pool.Rule}' allows no other OSD";
        return new StuckPg(pg, StuckCause.NoLegalTarget, reason);
    }
}
