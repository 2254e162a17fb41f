using System.Diagnostics;
using MgrPlatform.Threading;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Returns memory to the system after a daemon's start and after other bursts of work. A small daemon allocates so little that its next
/// full collection may be days away.
/// </summary>
internal sealed class HeapTrimmer : IDisposable
{
    /// <summary>Compacting stops all threads, so a larger heap waits until <see cref="GarbageLimit"/> finds it worth a pause.</summary>
    private const long MaxHeapBytes = 64 << 20;

    /// <summary>More than the youngest generation takes back after a collection.</summary>
    private const long MinGrowthBytes = 8 << 20;

    /// <summary>A daemon that has allocated more than this since the last check is still busy.</summary>
    private const long QuietBytes = 8 << 20;

    /// <summary>A daemon that has allocated more than this during <see cref="BurstPeriod"/> is in a burst.</summary>
    private const long BurstBytes = 4 << 20;

    private static readonly TimeSpan BurstPeriod = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly GarbageLimit _limit = new();
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly AlignedTimer _timer;
    private readonly Timer _burstTimer;
    private Request? _request;
    private long _allocated;
    private long _allocatedBeforePeriod;
    private long _trimmedBytes;
    private bool _isWatching;
    private bool _isDisposed;

    public HeapTrimmer()
    {
        _burstTimer = new Timer(_ => CheckBurst());
        _timer = new AlignedTimer(TimeProvider.System, Check, AlignedTimers.IdlePeriod * 5);
        _ = new CollectionListener(this);
    }

    /// <summary>The runtime reports the committed size only as of its last collection.</summary>
    private static long HeapBytes => Math.Max(GC.GetGCMemoryInfo().TotalCommittedBytes, GC.GetTotalMemory(forceFullCollection: false));

    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
            _burstTimer.Dispose();
        }
    }

    /// <summary>Compacts a heap of any size, for a daemon that has just dropped most of its data.</summary>
    /// <param name="mayPause">Whether the daemon can afford a pause now. If not, that collection is skipped.</param>
    public void TrimWhile(Func<bool> mayPause) => Volatile.Write(ref _request, new Request(mayPause));

    private void Check()
    {
        var before = _allocated;
        _allocated = GC.GetTotalAllocatedBytes();
        var heap = GC.GetGCMemoryInfo();
        var isRequested = Volatile.Read(ref _request)?.IsDue() == true;
        lock (_lock)
        {
            var hasGrown = heap.TotalCommittedBytes - _trimmedBytes > MinGrowthBytes;
            var isSmallAndQuiet = _allocated - before < QuietBytes && heap.HeapSizeBytes - heap.FragmentedBytes < MaxHeapBytes;
            var isRecheck = _limit.IsRecheckDue(_allocated - before);
            if (isRequested || isRecheck || (hasGrown && isSmallAndQuiet))
            {
                Collect(isBusy: false);
            }
        }

        WatchIfGrown();
    }

    /// <summary>The timer runs only while the heap is above the limit, so that an idle daemon does not wake up for it.</summary>
    /// <returns>False once this is disposed.</returns>
    private bool WatchIfGrown()
    {
        lock (_lock)
        {
            if (!_isDisposed && !_isWatching && _limit.HasGrownTo(HeapBytes))
            {
                _isWatching = true;
                _allocatedBeforePeriod = GC.GetTotalAllocatedBytes();
                _burstTimer.Change(BurstPeriod, Timeout.InfiniteTimeSpan);
            }

            return !_isDisposed;
        }
    }

    private void CheckBurst()
    {
        lock (_lock)
        {
            _isWatching = false;
            var isBusy = GC.GetTotalAllocatedBytes() - _allocatedBeforePeriod > BurstBytes;
            if (_limit.IsDue(HeapBytes, isBusy, Stopwatch.GetElapsedTime(_started)))
            {
                Collect(isBusy);
            }
        }

        WatchIfGrown();
    }

    private void Collect(bool isBusy)
    {
        var paused = GC.GetTotalPauseDuration();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        _trimmedBytes = GC.GetGCMemoryInfo().TotalCommittedBytes;
        _limit.Collected(_trimmedBytes, isBusy, GC.GetTotalPauseDuration() - paused);
    }

    /// <summary>.NET has no event for a collection. Nothing refers to this object, so its finalizer runs after the next one.</summary>
    private sealed class CollectionListener(HeapTrimmer trimmer)
    {
        ~CollectionListener()
        {
            if (trimmer.WatchIfGrown())
            {
                _ = new CollectionListener(trimmer);
            }
        }
    }

    private sealed class Request(Func<bool> mayPause)
    {
        private int _checks;

        public bool IsDue() => GarbageLimit.Rechecks.Contains(++_checks) && mayPause();
    }
}
