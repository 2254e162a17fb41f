namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Decides when a burst of work has left enough garbage for a compacting collection. The runtime would keep several times the live data,
/// and the modules' processes cannot use that memory. Not thread-safe.
/// </summary>
internal sealed class GarbageLimit
{
    /// <summary>A collection stops all threads for a time that grows with the live data, so a larger heap is left to the runtime.</summary>
    private const long MaxLiveBytes = 256 << 20;

    private const long MinAllowanceBytes = 24 << 20;

    /// <summary>A smaller heap is not worth a recheck.</summary>
    private const long MinRecheckBytes = 64 << 20;

    /// <summary>The share of the time that the collections may take in the long run.</summary>
    private const double TimeShare = 0.03;

    /// <summary>Unused time is saved up to this, so that a few bursts in a row are all collected.</summary>
    private static readonly TimeSpan MaxCredit = TimeSpan.FromSeconds(1);

    // What a collection leaves during a burst includes the burst's own data, so it must not become the size to return to.
    private long _quietBytes;
    private long _latestBytes;
    private TimeSpan _credit = MaxCredit;
    private TimeSpan _creditedAt;

    // The size that has outlasted all rechecks, and so is the daemon's own data.
    private long _confirmedBytes;
    private int _quietPeriods;

    /// <summary>The periods of 10 s after which to collect again. .NET frees a pooled array only after a minute without use.</summary>
    public static int[] Rechecks { get; } = [1, 2, 9, 10];

    /// <summary>Takes a measurement. Returns whether the heap has grown enough that <see cref="IsDue"/> can be true.</summary>
    public bool HasGrownTo(long heapBytes)
    {
        // The runtime's own collections may have made it smaller.
        _quietBytes = Math.Min(_quietBytes, heapBytes);
        _latestBytes = Math.Min(_latestBytes, heapBytes);
        return _quietBytes <= MaxLiveBytes && heapBytes > WithAllowance(_quietBytes);
    }

    public bool IsDue(long heapBytes, bool isBusy, TimeSpan now)
    {
        _credit = TimeSpan.FromTicks(Math.Min(MaxCredit.Ticks, (_credit + ((now - _creditedAt) * TimeShare)).Ticks));
        _creditedAt = now;
        if (!HasGrownTo(heapBytes) || _credit <= TimeSpan.Zero)
        {
            return false;
        }

        return !isBusy || (_latestBytes <= MaxLiveBytes && heapBytes > WithAllowance(_latestBytes));
    }

    /// <param name="heapBytes">What the collection has left.</param>
    public void Collected(long heapBytes, bool isBusy, TimeSpan pause)
    {
        _credit -= pause;
        _latestBytes = heapBytes;
        _quietBytes = isBusy ? Math.Min(_quietBytes, heapBytes) : heapBytes;
    }

    /// <summary>
    /// A burst that only pauses looks quiet, so a collection can take its data for the daemon's own. An idle daemon would then keep that
    /// memory for good. Call this every ten seconds; it returns whether to collect again, to measure such growth once more.
    /// </summary>
    /// <param name="allocatedBytes">What the daemon has allocated since the last call.</param>
    public bool IsRecheckDue(long allocatedBytes)
    {
        if (_quietBytes <= Math.Max(MinRecheckBytes, WithAllowance(_confirmedBytes)) || _quietPeriods == Rechecks[^1])
        {
            _confirmedBytes = _quietPeriods == Rechecks[^1] ? _quietBytes : Math.Min(_confirmedBytes, _quietBytes);
            _quietPeriods = 0;
            return false;
        }

        // Only quiet periods count, so that a long burst does not use up the rechecks.
        return allocatedBytes < _quietBytes / 4 && Rechecks.Contains(++_quietPeriods);
    }

    private static long WithAllowance(long bytes) => bytes + Math.Max(MinAllowanceBytes, bytes / 3);
}
