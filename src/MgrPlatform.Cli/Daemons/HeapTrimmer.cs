using MgrPlatform.Threading;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Returns memory to the system after a daemon's start and after other bursts of work. A small daemon allocates so little that its next
/// full collection may be days away.
/// </summary>
internal sealed class HeapTrimmer : IDisposable
{
    /// <summary>Compacting stops all threads, so a larger heap is left to the runtime's background collections.</summary>
    private const long MaxHeapBytes = 64 << 20;

    /// <summary>More than the youngest generation takes back after a collection.</summary>
    private const long MinGrowthBytes = 8 << 20;

    /// <summary>A daemon that has allocated more than this since the last check is still busy.</summary>
    private const long QuietBytes = 8 << 20;

    /// <summary>The checks at which a requested trim collects. .NET frees a pooled array only after a minute without use.</summary>
    private static readonly int[] RequestedChecks = [1, 2, 9, 10];

    private readonly AlignedTimer _timer;
    private Request? _request;
    private long _allocated;
    private long _trimmedBytes;

    public HeapTrimmer() => _timer = new AlignedTimer(TimeProvider.System, Check, AlignedTimers.IdlePeriod * 5);

    public void Dispose() => _timer.Dispose();

    /// <summary>Compacts a heap of any size, for a daemon that has just dropped most of its data.</summary>
    /// <param name="mayPause">Whether the daemon can afford a pause now. If not, that collection is skipped.</param>
    public void TrimWhile(Func<bool> mayPause) => Volatile.Write(ref _request, new Request(mayPause));

    private void Check()
    {
        var before = _allocated;
        _allocated = GC.GetTotalAllocatedBytes();
        var heap = GC.GetGCMemoryInfo();
        var hasGrown = heap.TotalCommittedBytes - _trimmedBytes > MinGrowthBytes;
        var isRequested = Volatile.Read(ref _request)?.IsDue() == true;
        if (isRequested || (hasGrown && _allocated - before < QuietBytes && heap.HeapSizeBytes - heap.FragmentedBytes < MaxHeapBytes))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _trimmedBytes = GC.GetGCMemoryInfo().TotalCommittedBytes;
        }
    }

    private sealed class Request(Func<bool> mayPause)
    {
        private int _checks;

        public bool IsDue() => RequestedChecks.Contains(++_checks) && mayPause();
    }
}
