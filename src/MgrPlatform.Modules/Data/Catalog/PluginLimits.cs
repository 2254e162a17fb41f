namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A module's resource limits. Exceeding one affects only that module.</summary>
public sealed record PluginLimits
{
    public const int Unlimited = int.MaxValue;

    /// <summary>Resident memory and memfds of the runner with all that it started, in MiB.</summary>
    public int MemoryMib { get; init; } = ContainerMemory.Fit(1024);

    /// <summary>The runner and the processes that it started. Threads do not count.</summary>
    public int Processes { get; init; } = Unlimited;

    /// <summary>Disk space of the module's data directory, in MiB.</summary>
    public int DataMib { get; init; } = Unlimited;

    /// <summary>A command without a reply after this time fails with ETIMEDOUT. It may be infinite.</summary>
    public TimeSpan CommandDeadline { get; init; } = TimeSpan.FromSeconds(30);

    public bool HasDeadline => CommandDeadline != Timeout.InfiniteTimeSpan;

    /// <summary>The number of commands that may wait. Further ones fail with EAGAIN.</summary>
    public int QueueLength { get; init; } = 4096;

    /// <summary>The number of commands that the module handles concurrently.</summary>
    public int Concurrency { get; init; } = 64;

    /// <summary>The time from the start of the process to its reply to <c>initialize</c>.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long <c>shutdown</c> may take before the child is killed.</summary>
    public TimeSpan ShutdownTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Series of all its metrics together. A histogram's series counts as its buckets and three more.</summary>
    public int MetricSeries { get; init; } = 50_000;
}
