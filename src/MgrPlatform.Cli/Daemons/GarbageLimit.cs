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

    /// <summary>The share of the time that the collections may take in the long run.</summary>
    private const double TimeShare = 0.03;

    /// <summary>Unused time is saved up to this, so that a few bursts in a row are all collected.</summary>
    private static readonly TimeSpan MaxCredit = TimeSpan.FromSeconds(1);

    // What a collection leaves during a burst includes the burst's own data, so it must not become the size to return to.
    private long _quietBytes;
    private long _latestBytes;
    private TimeSpan _credit = MaxCredit;
    private TimeSpan _creditedAt;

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

    private static long WithAllowance(long bytes) => bytes + Math.Max(MinAllowanceBytes, bytes / 3);
}
