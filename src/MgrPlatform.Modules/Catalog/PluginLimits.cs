namespace MgrPlatform.Modules.Catalog;

/// <summary>What a module may cost. Over a limit only that module pays.</summary>
public sealed record PluginLimits
{
    public const int Unlimited = int.MaxValue;

    /// <summary>Resident memory and memfds of the runner with all that it started, in MiB.</summary>
    public int MemoryMib { get; init; } = ContainerMemory.Fit(1024);

    /// <summary>The runner and the processes that it started. Threads do not count.</summary>
    public int Processes { get; init; } = Unlimited;

    /// <summary>Disk space of the module's data directory, in MiB.</summary>
    public int DataMib { get; init; } = Unlimited;

    /// <summary>A command that has no answer by then is answered ETIMEDOUT; infinite: it may take as long as it takes.</summary>
    public TimeSpan CommandDeadline { get; init; } = TimeSpan.FromSeconds(30);

    public bool HasDeadline => CommandDeadline != Timeout.InfiniteTimeSpan;

    /// <summary>Commands that may wait; further ones are answered EAGAIN.</summary>
    public int QueueLength { get; init; } = 128;

    /// <summary>Commands that the module answers at the same time.</summary>
    public int Concurrency { get; init; } = 64;

    /// <summary>From the start of the child to the answer of <c>initialize</c>.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long <c>shutdown</c> may take before the child is killed.</summary>
    public TimeSpan ShutdownTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Series of all its metrics together. A histogram's series counts as its buckets and three more.</summary>
    public int MetricSeries { get; init; } = 1000;
}
