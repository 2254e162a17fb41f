using MgrPlatform.Plugins.Diagnose.Remedies;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>The PGs that one cause harms.</summary>
internal sealed class Impact
{
    private readonly Dictionary<TroubledPg, Harm> _pgs = [];
    private Remedy? _cure;

    public IReadOnlyCollection<TroubledPg> Pgs => _pgs.Keys;

    public Harm Harm { get; private set; } = Harm.None;

    public static Impact Blocking(IEnumerable<TroubledPg> pgs) => Of(pgs, static _ => Harm.BlockedIo);

    public static Impact Of(IEnumerable<TroubledPg> pgs, Func<TroubledPg, Harm> harmOf)
    {
        var impact = new Impact();
        foreach (var pg in pgs)
        {
            impact.Add(pg, harmOf(pg));
        }

        return impact;
    }

    public IEnumerable<TroubledPg> With(Harm harm) => _pgs.Where(pg => pg.Value == harm).Select(static pg => pg.Key);

    /// <summary>Also marks that harm to the PG as explained.</summary>
    public void Add(TroubledPg pg, Harm harm)
    {
        _pgs[pg] = Worse(harm, _pgs.GetValueOrDefault(pg, Harm.None));
        pg.Explained = Worse(harm, pg.Explained);
        Harm = Worse(harm, Harm);
    }

    /// <summary>Adds a PG whose recovery or backfill the cause stops. That blocks I/O only if the PG is below <c>min_size</c>.</summary>
    public void AddStopped(TroubledPg pg)
    {
        pg.IsStopped = true;
        Add(pg, pg.Harm == Harm.BlockedIo && !pg.Is(PgStates.Peered) ? Harm.LostRedundancy : pg.Harm);
    }

    /// <summary>Adds the PGs that undoing the cause would help.</summary>
    public void AddCured(Remedy cure)
    {
        _cure = cure;
        foreach (var (pg, harm) in cure.After.GainsOver(cure.Before))
        {
            if (harm == Harm.BlockedIo || cure.Survey.Find(pg).States != PgStates.Active)
            {
                Add(cure.Survey.Find(pg), harm);
            }
        }
    }

    /// <param name="explains">Health checks other than those of inactive and degraded PGs.</param>
    public Finding ToFinding(string id, string subject, string cause, params IEnumerable<string> explains)
    {
        var codes = explains.ToList();
        if (Harm == Harm.BlockedIo)
        {
            codes.Add("PG_AVAILABILITY");
        }

        if (_pgs.Keys.Any(static pg => pg.Is(PgStates.Degraded | PgStates.Undersized | PgStates.Unknown)))
        {
            codes.Add("PG_DEGRADED");
        }

        var space = _cure?.DescribeSpace(_cure.Before);
        return new Finding(id, Harm, subject, cause)
        {
            Evidence = _cure is null ? [] : [space ?? Remedy.NoPlace, $"The simulated remedy is to {_cure.Action}. {_cure.Result}"],
            Affects = Describe(),
            Explains = codes,
            Blocks = PlacesOf(With(Harm.BlockedIo)),

            // It comes before the OSDs that it has filled.
            Extent = space is null ? With(Harm).Count() : _cure!.Survey.Model.Pgs.Count,
        };
    }

    public static HashSet<(int Osd, string Pool)> PlacesOf(IEnumerable<TroubledPg> pgs) =>
        [.. pgs.SelectMany(static pg => pg.Osds.Select(osd => (osd, pg.Pool.Name)))];

    /// <summary>Such as "3 PGs of pool rbd, such as 1.a".</summary>
    public static string Name(IReadOnlyCollection<TroubledPg> pgs)
    {
        var pools = Wording.Named("pool", pgs.Select(static pg => pg.Pool).Distinct().Select(static pool => pool.Name));
        return pgs.Count == 1 ? $"PG {pgs.First().Id} of {pools}" : $"{pgs.Count:N0} PGs of {pools}, such as {pgs.First().Id}";
    }

    private static Harm Worse(Harm first, Harm second) => first < second ? first : second;

    private string? Describe()
    {
        string?[] sentences =
        [
            Sentence("I/O is blocked in", Harm.BlockedIo),
            Sentence("Redundancy is reduced in", Harm.LostRedundancy),
            Sentence("Data is misplaced in", Harm.Slowness),
        ];
        return Harm == Harm.None ? null : string.Join(' ', sentences.OfType<string>());

        string? Sentence(string start, Harm harm) => With(harm).ToList() is { Count: > 0 } pgs ? $"{start} {Name(pgs)}." : null;
    }
}
