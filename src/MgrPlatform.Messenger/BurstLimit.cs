namespace MgrPlatform.Messenger;

/// <summary>Allows one log line per ten seconds, so that a flooding peer cannot also fill the log. Thread-safe.</summary>
public sealed class BurstLimit(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private long _lastNotified;
    private int _suppressed;

    /// <summary>
    /// Counts an event and returns true if it should be logged. <paramref name="count"/> is the number of events since the last
    /// logged one, including this one.
    /// </summary>
    public bool ShouldReport(out int count)
    {
        lock (_gate)
        {
            count = ++_suppressed;
            if (_lastNotified != 0 && time.GetElapsedTime(_lastNotified) < Interval)
            {
                return false;
            }

            _lastNotified = Math.Max(1, time.GetTimestamp());
            _suppressed = 0;
            return true;
        }
    }
}
