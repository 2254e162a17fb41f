using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Compares each PG before and after a change. Totals would hide a bad PG that gets worse, or one that replaces another.</summary>
internal sealed class PgJudge
{
    private readonly ClusterUsage _usage;
    private readonly Outlook _before;
    private readonly Outlook _after;
    private readonly WaitAdvice _advice;
    private readonly List<Change> _changes = [];

    public PgJudge(ClusterUsage usage, Outlook before, Outlook after)
    {
        _usage = usage;
        _before = before;
        _after = after;
        _advice = new WaitAdvice(usage, before, after);
        foreach (var (id, pool) in after.Pools)
        {
            var oldPgs = before.Pools.GetValueOrDefault(id)?.Pgs ?? [default]; // A new pool had no problems.
            for (var seed = 0u; seed < pool.Pgs.Length; seed++)
            {
                var old = oldPgs[PgMapper.StableModulo(seed, (uint)oldPgs.Length)];
                if (old != pool.Pgs[seed])
                {
                    _changes.Add(new Change(new PgId(id, seed), old, pool.Pgs[seed], pool.Rule, usage.CopiesOf(id, seed).IsEmpty));
                }
            }
        }
    }

    public Reason?[] FindHarm() => [FindLostData(), FindInactive() ?? FindWorseInactive() ?? FindNotRecovered(), FindTooFewSites()];

    public Reason?[] FindWarnings() =>
        [FindUnplaced(), FindUnmapped() ?? FindMissing(), .. FindWeakerPools(), FindLostCopies(), FindUnknownCode()];

    private static List<PgId> IdsOf(List<Change> changes) => changes.ConvertAll(static change => change.Pg);

    private List<Change>? Find(Predicate<Change> matches) => _changes.FindAll(matches) is [_, ..] found ? found : null;

    private string Name(List<Change> changes) => NamePgs(IdsOf(changes), _after);

    // Waiting is advised only if it helps all PGs that are harmed, whatever the reason.
    private Reason Unsafe(string code, string text) =>
        Reason.Unsafe(code, text) with { Remedy = _advice.For(IdsOf(_changes.FindAll(static change => change.Harm.IsHarmed))) };

    private Reason? FindLostData()
    {
        if (Find(static change => change.Harm.LosesData) is not [var first, ..] pgs)
        {
            return null;
        }

        var copy = first.Rule.IsErasure ? "a shard that is needed to read" : "the only current copy of";
        var others = AndMore(pgs.Count, "PG");
        return Unsafe("data_lost", $"Data can be lost, because osd.{first.New.Status.LostWith} may have {copy} PG {first.Pg}{others}.");
    }

    private Reason? FindInactive()
    {
        if (Find(static change => change.Harm.StopsIo) is not { } pgs)
        {
            return null;
        }

        var causes = pgs.Select(DescribeObstacle).Distinct().Order(StringComparer.Ordinal);
        return Unsafe("inactive", $"I/O stops for {Name(pgs)}, which will have {string.Join(", or ", causes)}.");

        static string DescribeObstacle(Change change) => change.New.Status.Obstacle switch
        {
            PgObstacle.MissingSite => $"no OSD in a {change.Rule.SiteType} that stretch mode requires",
            PgObstacle.DataUnavailable => "objects that no running OSDs can provide",
            _ => "fewer than min_size shards available",
        };
    }

    private Reason? FindWorseInactive() => Find(static change => change.Harm.BecomesUnavailable) is { } pgs
        ? Unsafe("inactive", $"I/O has already stopped for {Name(pgs)}, and the running OSDs would no longer have the data to recover.")
        : null;

    private Reason? FindNotRecovered() => Find(static change => change.Harm.FallsBelowMinSize) is { } pgs
        ? Unsafe("not_recovered", $"Fewer than min_size complete shards remain for {Name(pgs)}.")
        : null;

    private Reason? FindTooFewSites() => Find(static change => change.BecomesUnplaced && change.New.Unmapped == 0) is { } pgs
        ? Reason.Unsafe("unplaced", $"CRUSH places {Name(pgs)} in too few sites for stretch mode, so I/O stops when the data has moved.")
        : null;

    // The OSDs that have the data keep serving such a PG.
    private Reason? FindUnplaced() => Find(static change => change.BecomesUnplaced && change.New.Unmapped > 0) is { } pgs
        ? Reason.Warning("unplaced", $"CRUSH finds fewer than min_size OSDs for {Name(pgs)}, so the data has nowhere to go.")
        : null;

    private Reason? FindUnmapped() =>
        Find(static change => change.New.Unmapped > change.Old.Unmapped && change.New.Missing > change.Old.Missing) is { } pgs
            ? Reason.Warning("degraded", $"There are too few OSDs for all shards of {Name(pgs)}, even after backfill.")
            : null;

    private Reason? FindMissing()
    {
        if (Find(static change => change.New.Missing > change.Old.Missing) is not { } pgs)
        {
            return null;
        }

        var down = pgs.GroupBy(static change => change.Pg.Pool).SelectMany(MappedOsds).Where(osd => !_after.Map.IsUp(osd)).ToHashSet();
        down.Remove(Shards.NoOsd);
        var names = NameOsds(down, _after.Map);
        var remedy = down.IsSubsetOf(_before.States.FindDown()) && down.All(_after.States.HasData) ? $"First start {names}." : null;
        return Reason.Warning("degraded", $"With {names} down, a shard is missing for {Name(pgs)}.") with { Remedy = remedy };
    }

    private List<int> MappedOsds(IGrouping<long, Change> pool)
    {
        List<int> osds = [];
        var cursor = _after.Mapper.OpenPool(pool.Key);
        foreach (var change in pool)
        {
            cursor.MoveTo(PgMapper.StableModulo(change.Pg.Seed, cursor.Count));
            osds.AddRange(cursor.Upmapped);
        }

        return osds;
    }

    private IEnumerable<Reason> FindWeakerPools()
    {
        foreach (var (id, old) in _before.Map.Client.Pools.Where(pool => _after.Pools.ContainsKey(pool.Key)))
        {
            var pool = _after.Map.Client.Pools[id];
            var text = pool switch
            {
                _ when pool.Size < old.Size => $"keeps {pool.Size} copies instead of {old.Size}",
                _ when pool.MinSize < old.MinSize => $"accepts writes with {Count(pool.MinSize, "shard")} instead of {old.MinSize}",
                _ => null,
            };
            if (text is not null)
            {
                yield return Reason.Warning("fewer_copies", $"Pool '{_after.NameOf(id)}' {text}.");
            }
        }
    }

    private Reason? FindLostCopies()
    {
        if (Find(static change => change.Harm.LostCopies > 0) is not { } pgs)
        {
            return null;
        }

        var text = $"Recovery must restore {Count(pgs.Sum(static change => change.Harm.LostCopies), "shard")} in {Name(pgs)}.";
        var destroyed = pgs.SelectMany(change => _usage.CopiesOf(change.Pg.Pool, change.Pg.Seed).Osds)
            .Where(_after.States.IsGivenUp)
            .ToHashSet();
        var cause = destroyed.Count > 0 ? $" The copies on {NameOsds(destroyed, _before.Map)} are destroyed before they have moved." : "";
        return Reason.Warning("fewer_copies", text + cause);
    }

    // With LRC and SHEC, it matters which shards are left, and not only how many.
    private Reason? FindUnknownCode()
    {
        var pools = _changes.Where(static change => change.Rule.IsErasure && change.Harm.LostCopies > 0)
            .Where(static change => change.New.Status.Copies < change.Rule.Size - 1)
            .Select(static change => change.Pg.Pool);
        foreach (var id in pools.Distinct())
        {
            var profile = _after.Map.Client.ErasureCodeProfiles.GetValueOrDefault(_after.Map.Client.Pools[id].ErasureCodeProfile);
            if (profile?.GetValueOrDefault("plugin") is not (null or "jerasure" or "isa" or "clay") and var plugin)
            {
                return Reason.NotSimulated($"It is unknown whether {plugin} can read pool '{_after.NameOf(id)}' from the shards left.");
            }
        }

        return null;
    }

    private sealed record Change(PgId Pg, PgOutlook Old, PgOutlook New, PeeringRule Rule, bool IsEmpty)
    {
        public PgHarm Harm => new(Old.Status, New.Status, Rule, IsEmpty);

        public bool BecomesUnplaced => New.IsUnplaced && !Old.IsUnplaced;
    }
}
