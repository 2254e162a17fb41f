using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>What a runner uses, with all the processes that it started.</summary>
/// <param name="CpuTime">CPU time so far.</param>
/// <param name="ResidentBytes">Resident memory, and what its memfds hold.</param>
/// <param name="HasRunnable">One of its threads is computing, or would if it were given a CPU.</param>
public readonly record struct ProcessUsage(TimeSpan CpuTime, long ResidentBytes, int Processes, bool HasRunnable)
{
    /// <summary>Files that were deleted and still take space because they are open. Null where that is not measured.</summary>
    public IReadOnlyList<UnnamedFile>? DeletedFiles { get; init; }

    /// <summary>The kernel will report when these processes become active, so they need not be polled until then.</summary>
    public bool HasAlarm { get; init; }
}
