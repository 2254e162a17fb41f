namespace MgrPlatform.Plugins.Diagnose.Slow;

internal enum ClueSource
{
    CommitLatency,
    ReplicaWriteLatency,
    Pings,
    Log,
    History,
    Alert,
}

/// <summary>One piece of evidence that an OSD is slow itself, and does not just wait for another one.</summary>
/// <param name="Text">Full sentences.</param>
internal sealed record Clue(int Osd, ClueSource Source, string Text)
{
    /// <summary>A smaller delay cannot add up to the 30 seconds of a slow operation without another cause.</summary>
    public const double BlockingDelay = 500;

    /// <summary>Whether it points to the drives, and not to the daemon or the network.</summary>
    public bool IsStorage { get; init; }

    public bool ExplainsSlowOps { get; init; }

    /// <summary>It is not reason enough to move the OSD's data.</summary>
    public bool IsMild { get; init; }

    /// <summary>Its source lists only the worst cases, so the other OSDs of the host can be slow too.</summary>
    public bool IsFromExcerpt { get; init; }

    /// <summary>The code of the health check that it accounts for.</summary>
    public string? Check { get; init; }

    public static Clue Of(LastingOutlier outlier) => new(outlier.History.Osd, ClueSource.History, outlier.Describe())
    {
        IsStorage = outlier.Signal == Signal.Commit,
        IsMild = !outlier.IsSevere,
        Check = HistoryRecorder.CheckCode,
    };
}
