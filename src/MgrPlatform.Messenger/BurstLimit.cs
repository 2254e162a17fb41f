namespace MgrPlatform.Messenger;

/// <summary>Allows one log line per ten seconds, so that a flooding peer cannot also fill the log. Thread-safe.</summary>
public sealed class BurstLimit(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private long _lastNotified;
    private int _suppressed;

    /// <summary>True when this is to be told of; <paramref name="count"/> is how many it stands for.</summary>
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
