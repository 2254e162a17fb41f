namespace MgrPlatform.Monitor.Services;

/// <summary>
/// The time base of a timeout after which a daemon counts as failed. Daemons may have to find another monitor after an election, so
/// a single election restarts the timeout. Elections in quick succession only pause it, or it would never expire.
/// </summary>
/// <param name="timeout">Returns the longest timeout that is measured with this clock.</param>
/// <param name="restart">Discards all start times that were read from this clock.</param>
internal sealed class FailureClock(Func<TimeSpan> timeout, Action restart)
{
    private TimeSpan? _lastElection;
    private TimeSpan? _pausedAt;
    private TimeSpan _pausedFor;

    /// <summary>Converts the monitor's monotonic time to a time that excludes the pauses.</summary>
    public TimeSpan Read(TimeSpan now) => (_pausedAt ?? now) - _pausedFor;

    /// <summary>Call this when the monitor leaves a quorum.</summary>
    public void Pause(TimeSpan now)
    {
        if (_lastElection is not { } last || IsLong(now - last))
        {
            restart();
        }

        _lastElection = now;
        _pausedAt ??= now;
    }

    /// <summary>Call this whenever the monitor can observe the daemons.</summary>
    public void Resume(TimeSpan now)
    {
        if (_pausedAt is not { } pausedAt)
        {
            return;
        }

        if (IsLong(now - pausedAt))
        {
            restart();
        }

        _pausedFor += now - pausedAt;
        _pausedAt = null;
    }

    // A quorum that lasts twice the timeout has ample time to detect a failure. The timeout may be TimeSpan.MaxValue.
    private bool IsLong(TimeSpan time) => time / 2 > timeout();
}
