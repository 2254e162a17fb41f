namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Everything that the scrub analysis reads.</summary>
/// <param name="Flags">The flags of the OSD map.</param>
internal sealed record ScrubState(DateTimeOffset Now, IReadOnlySet<string> Flags, IReadOnlyList<ScrubPool> Pools, ScrubOptions Options)
{
    public IEnumerable<ScrubPg> Pgs => Pools.SelectMany(static pool => pool.Pgs);

    /// <summary>One sentence if scrubs have started but do not run.</summary>
    public IEnumerable<string> DescribeWaits() => Pgs.Where(static pg => pg.IsWaiting).ToList() is [var first, ..] waiting
        ? [$"{Wording.Count(waiting.Count, "scrub")} {Wording.Is(waiting.Count)} waiting, as on osd.{first.Primary}: '{first.Schedule}'."]
        : [];
}

internal sealed record ScrubPool(string Name, IReadOnlyList<ScrubPg> Pgs)
{
    public IReadOnlySet<string> Flags { get; init; } = new HashSet<string>();

    /// <summary>The pool's options that are in effect, which excludes those that are 0.</summary>
    public IReadOnlyDictionary<string, double> Options { get; init; } = new Dictionary<string, double>();

    /// <summary>In seconds.</summary>
    public double Age { get; init; } = double.PositiveInfinity;

    public double? Option(string name) => Options.TryGetValue(name, out var value) ? value : null;
}

/// <param name="Acting">The acting set, with the primary first.</param>
/// <param name="ShallowAge">The seconds since the last scrub of any kind.</param>
/// <param name="DeepAge">The seconds since the last deep scrub.</param>
internal sealed record ScrubPg(string State, int[] Acting, double ShallowAge, double DeepAge)
{
    public long Bytes { get; init; }

    /// <summary>The OSDs outside the acting set that get its data, by backfill or asynchronous recovery.</summary>
    public int[] Targets { get; init; } = [];

    /// <summary>-1 if it has none.</summary>
    public int Primary => Acting is [var primary, ..] ? primary : -1;

    public bool CanBeScrubbed => Is("active") && Is("clean") && !Is("stale");

    /// <summary>Its <c>scrub_schedule</c>, such as "Reserving. Waiting 29s for OSD.7 (3/3)".</summary>
    public string Schedule { get; init; } = "";

    /// <summary>It has the state <c>scrubbing</c>, but waits for a replica's reservation or for a locked object.</summary>
    public bool IsWaiting =>
        Schedule.StartsWith("Reserving", StringComparison.Ordinal) || Schedule.StartsWith("Blocked", StringComparison.Ordinal);

    public bool IsScrubbing => Is("scrubbing") && !IsWaiting;

    public bool IsRecovering => Is("recovering") || Is("backfilling");

    /// <summary>The OSDs on which its recovery holds a reservation. A backfill needs none on the other replicas.</summary>
    public IEnumerable<int> RecoveringOsds => Is("backfilling") ? Targets.Append(Primary) : Acting.Concat(Targets);

    public double Age(ScrubKind kind) => kind == ScrubKind.Deep ? DeepAge : ShallowAge;

    private bool Is(string state)
    {
        foreach (var range in State.AsSpan().Split('+'))
        {
            if (State.AsSpan(range).SequenceEqual(state))
            {
                return true;
            }
        }

        return false;
    }
}
