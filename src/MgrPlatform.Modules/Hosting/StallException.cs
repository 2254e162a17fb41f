namespace MgrPlatform.Modules.Hosting;

/// <summary>
/// A loop has stalled, and the process must exit. It is an <see cref="IOException"/> because the daemons print those without a stack trace,
/// which would not be the stalled thread's.
/// </summary>
public sealed class StallException(string loop, string step) : IOException(
    $"{loop} has stalled: its step '{step}' has not returned for {StallTimer.StallSeconds} s "
    + $"({ThreadPool.ThreadCount} pool threads, {ThreadPool.PendingWorkItemCount} queued work items, "
    + $"{GC.GetTotalMemory(forceFullCollection: false) >> 20} MiB of heap, {GC.CollectionCount(0)} garbage collections)");
