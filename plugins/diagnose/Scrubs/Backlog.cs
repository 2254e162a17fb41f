namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>The deep or the shallow scrubs of one pool. Times are in seconds.</summary>
internal sealed class Backlog
{
    /// <summary>New PGs get a stamp without a scrub, up to this long after their pool was created.</summary>
    private const double CreationTime = 5;

    private readonly bool _hasOneSchedule;

    public Backlog(ScrubPool pool, ScrubKind kind, ScrubOptions options)
    {
        Pool = pool;
        Kind = kind;

        // The manager raises the health check, so its options count here, and not those of the OSDs.
        Interval = pool.Option(kind.PoolOption) ?? options.OfManager(kind.IntervalOption).Number;
        var ratio = options.OfManager(kind.RatioOption).Number;
        Limit = ratio == 0 ? double.PositiveInfinity : Interval * (1 + ratio);
        Late = [.. pool.Pgs.Where(pg => pg.Age(kind) > Limit)];

        var primaries = pool.Pgs.Select(static pg => pg.Primary).Distinct().ToList();
        var period = primaries.Max(osd => ScrubWindow.Of(options, osd).Period);
        Rate = ScrubRate.Measure(pool.Pgs.Select(pg => pg.Age(kind)).Where(age => age < pool.Age - CreationTime), Interval, period);
        _hasOneSchedule = primaries.Any(options.HasOneSchedule);
    }

    public ScrubPool Pool { get; }

    public ScrubKind Kind { get; }

    public double Interval { get; }

    /// <summary>The age at which Ceph counts a PG as late.</summary>
    public double Limit { get; }

    public IReadOnlyList<ScrubPg> Late { get; }

    public ScrubRate Rate { get; }

    /// <summary>The IDs of the findings that explain its late PGs.</summary>
    public List<string> Blockers { get; } = [];

    public double RequiredPgsPerDay => Pool.Pgs.Count / Math.Max(Interval, 1) * ScrubWindow.Day;

    public double? AchievedPgsPerDay => Rate.PgsPerSecond * ScrubWindow.Day;

    public double BytesPerPg => Pool.Pgs.Average(static pg => pg.Bytes);

    /// <summary>How long it takes to scrub every PG once, or null if that is not known.</summary>
    public double? Cycle => Rate.PgsPerSecond > 0 ? Pool.Pgs.Count / Rate.PgsPerSecond : null;

    public bool IsMoving => !Rate.HasStopped || (Rate.PgsPerSecond > 0 && Pool.Pgs.Any(static pg => pg.IsScrubbing));

    /// <summary>The time until no PG is late, or null if that does not happen at the present rate.</summary>
    public double? Forecast()
    {
        if (Blockers.Count > 0 || !IsMoving || Cycle is not { } cycle || cycle > Limit)
        {
            return null;
        }

        // PGs that become late while they wait are part of the backlog, and so are those that are due and ahead of them in the queue.
        var queue = Pool.Pgs.OrderByDescending(pg => _hasOneSchedule ? pg.ShallowAge : pg.Age(Kind)).Select(pg => pg.Age(Kind)).ToList();
        var oldestFrom = new double[queue.Count];
        for (var index = queue.Count - 1; index >= 0; index--)
        {
            oldestFrom[index] = Math.Max(queue[index], index + 1 < queue.Count ? oldestFrom[index + 1] : 0);
        }

        var elapsed = 0.0;
        for (var index = 0; index < queue.Count && oldestFrom[index] + elapsed > Limit; index++)
        {
            if (queue[index] + elapsed >= Interval)
            {
                elapsed += cycle / queue.Count;
            }
        }

        return elapsed;
    }
}

/// <summary>A PG that is late for one kind of scrub.</summary>
internal sealed record LatePg(Backlog Backlog, ScrubPg Pg)
{
    public ScrubPool Pool => Backlog.Pool;

    public ScrubKind Kind => Backlog.Kind;
}
