using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What the manager stores for a job. The plan is too large for that, and is made again after a failover.</summary>
internal sealed record JobState
{
    public const int CurrentFormat = 1;

    public int Format { get; init; } = CurrentFormat;

    /// <summary>The OSDs to empty; null for a job that balances.</summary>
    public IReadOnlySet<int>? Drain { get; init; }

    /// <summary>Those of them that stay excluded if this drain is cancelled.</summary>
    public IReadOnlyList<int> DrainedBefore { get; init; } = [];

    /// <summary>Whether the first step has listed them as drained. The command does not, because its start may fail.</summary>
    public bool AreListed { get; init; }

    /// <summary>The job or command whose changes this job takes back.</summary>
    public string? Undo { get; init; }

    /// <summary>Why the job starts no further move until an operator starts it again.</summary>
    public string? HaltReason { get; init; }

    public bool IgnoresWeights { get; init; }

    public string? DeviceClass { get; init; }

    public string? Pool { get; init; }

    /// <summary>What is left of <c>--max-bytes</c>.</summary>
    public long? MaxBytes { get; init; }

    public bool Continuous { get; init; }

    /// <summary>Whether the last plan has moves that have not started.</summary>
    public bool HasPendingMoves { get; init; }

    /// <summary>Null until it is known.</summary>
    public long? BytesLeft { get; init; }

    /// <summary>The most data that a drain has found on its OSDs. Earlier versions did not store it.</summary>
    public long? BytesToDrain { get; init; }

    /// <summary>Null until it is known, and for a continuous job.</summary>
    public double? Progress { get; init; }

    public PlanOptions Restrict(PlanOptions options) => options with
    {
        DeviceClass = DeviceClass,
        Pool = Pool,
        MaxBytes = MaxBytes,
        IgnoresWeights = IgnoresWeights,
        AssumesDeletion = true,
    };

    /// <summary>A drain's progress is the share of the data that has left, so it does not depend on any plan.</summary>
    public JobState WithBytesOnDrainedOsds(long left)
    {
        if (left == 0)
        {
            return this with { BytesLeft = 0 }; // Only the job's end confirms that the OSDs are empty.
        }

        var progress = Progress ?? 0;
        var total = Math.Max(left, BytesToDrain ?? (long)(left / (1 - progress)));
        var share = 1 - ((double)left / total);
        return this with { BytesLeft = left, BytesToDrain = total, Progress = Math.Max(progress, share) };
    }

    /// <summary>Additional work slows the progress down, but never takes any back.</summary>
    public JobState WithBytesLeft(long left)
    {
        var progress = Progress ?? 0;
        if (BytesLeft is { } before && left < before && left > 0)
        {
            progress += (1 - progress) * (before - left) / before;
        }

        return this with { BytesLeft = left, Progress = Continuous ? null : progress };
    }
}
