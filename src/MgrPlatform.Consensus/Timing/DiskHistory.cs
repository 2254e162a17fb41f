namespace MgrPlatform.Consensus.Timing;

/// <summary>
/// Decides from a member's own syncs whether its disk is failing. An <i>outlier</i> is a slow sync at a time when the disks of the
/// majority are much faster. A good disk may have a few. A disk that has failed recently may have none.
/// </summary>
internal sealed record DiskHistory
{
    /// <summary>The time that a disk may spend in outliers. The quorum waits for them, so this is also its longest pause.</summary>
    public static readonly TimeSpan Budget = TimeSpan.FromSeconds(4);

    private const int MaxDoublings = 5;

    private static readonly TimeSpan RefillTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstProbation = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    public bool IsFailing { get; private init; }

    /// <summary>The longest sync since the disk began to fail.</summary>
    public TimeSpan LongestSync { get; private init; }

    /// <summary>When the first sync after the last outlier ended. Null while the last sync was an outlier.</summary>
    public TimeSpan? FastSince { get; private init; } = TimeSpan.Zero;

    private TimeSpan Spent { get; init; }

    private TimeSpan LastOutlierAt { get; init; }

    private int Failures { get; init; }

    /// <summary>The part of the budget that is left.</summary>
    public TimeSpan Remaining(TimeSpan now) => IsFailing || RecentFailures(now) > 0 ? TimeSpan.Zero : Budget - SpentAt(now);

    public DiskHistory AfterOutlier(TimeSpan length, bool isOverLimit, TimeSpan now) => this with
    {
        IsFailing = IsFailing || isOverLimit,
        LongestSync = IsFailing ? Durations.Max(LongestSync, length) : length,
        FastSince = null,
        Spent = Durations.Min(SpentAt(now) + length, Budget),
        LastOutlierAt = now,
        Failures = IsFailing ? Failures : RecentFailures(now) + (isOverLimit ? 1 : 0),
    };

    /// <summary>The probation doubles with each failure, because each return of a bad disk pauses the quorum again.</summary>
    public DiskHistory AfterNormalSync(TimeSpan now)
    {
        var since = FastSince ?? now;
        var probation = FirstProbation * (1 << Math.Clamp(Failures - 1, 0, MaxDoublings));
        var isFailing = IsFailing && now - since < probation;
        return since == FastSince && isFailing == IsFailing ? this : this with { FastSince = since, IsFailing = isFailing };
    }

    private int RecentFailures(TimeSpan now) => now - LastOutlierAt < Memory ? Failures : 0;

    private TimeSpan SpentAt(TimeSpan now) => Durations.Max(TimeSpan.Zero, Spent - (Budget * ((now - LastOutlierAt) / RefillTime)));
}
