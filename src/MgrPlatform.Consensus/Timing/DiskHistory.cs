namespace MgrPlatform.Consensus.Timing;

/// <summary>
/// Decides from a member's own syncs whether its disk is failing. An <i>outlier</i> is a long sync at a time when the disks of the
/// majority are much faster. Each second in an outlier adds a second of debt, and each other second pays one back, so the debt lasts
/// only if outliers take most of the time. A disk is failing from when its debt reaches the allowance until the debt is paid.
/// </summary>
internal sealed record DiskHistory
{
    // As long as ceph-mon waits for a member by default.
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan HighestCeiling = 8 * Allowance;

    public bool IsFailing { get; private init; }

    /// <summary>The longest sync since the disk began to fail.</summary>
    public TimeSpan LongestSync { get; private init; }

    /// <summary>When the last outlier ended.</summary>
    public TimeSpan OutlierAt { get; private init; }

    private TimeSpan Debt { get; init; }

    /// <summary>The debt with which a failure starts, and above which it does not grow.</summary>
    private TimeSpan Ceiling { get; init; }

    private TimeSpan? RecoveredAt { get; init; }

    public TimeSpan DebtAt(TimeSpan now) => Durations.Max(TimeSpan.Zero, Debt - Durations.Max(TimeSpan.Zero, now - OutlierAt));

    /// <summary>The length at which an outlier that starts at this time makes the disk count as failing.</summary>
    public TimeSpan SyncLimit(TimeSpan start) => Durations.Max(Allowance - DebtAt(start), SyncPings.LongSync);

    /// <param name="isLeftOut">The others work without this member. It then pays any debt before it interrupts them to join.</param>
    public DiskHistory AfterOutlier(TimeSpan length, TimeSpan now, bool isLeftOut = false)
    {
        var start = now - length;
        var debt = DebtAt(start) + length;
        if (IsFailing)
        {
            return this with { Debt = Durations.Min(debt, Ceiling), OutlierAt = now, LongestSync = Durations.Max(LongestSync, length) };
        }

        if (debt < Allowance)
        {
            return isLeftOut
                ? this with { IsFailing = true, Debt = debt, Ceiling = Allowance, OutlierAt = now, LongestSync = length }
                : this with { Debt = debt, OutlierAt = now };
        }

        // A disk can pass its tests and still fail under the quorum's load. If its last stay was mostly a pause, it must wait longer.
        var wasFutile = start + SyncLimit(start) - RecoveredAt < 2 * Allowance;
        var ceiling = wasFutile ? Durations.Min(2 * Ceiling, HighestCeiling) : Allowance;
        return this with { IsFailing = true, Debt = ceiling, Ceiling = ceiling, OutlierAt = now, LongestSync = length };
    }

    /// <summary>Time alone ends no failure, because an idle disk proves nothing.</summary>
    public DiskHistory AfterNormalSync(TimeSpan now) =>
        IsFailing && DebtAt(now) == TimeSpan.Zero ? this with { IsFailing = false, RecoveredAt = now } : this;
}
