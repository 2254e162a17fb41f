namespace MgrPlatform.DevCluster.Daemons;

/// <summary>The clock of the recorded clients. While it is held, counters and traffic do not advance. Thread-safe.</summary>
public sealed class Playback(TimeProvider time)
{
    private readonly Lock _gate = new();
    private TimeSpan _before;
    private long? _since = time.GetTimestamp();

    public bool IsHeld
    {
        get
        {
            lock (_gate)
            {
                return _since is null;
            }
        }

        set
        {
            lock (_gate)
            {
                (_before, _since) = (Played, value ? null : time.GetTimestamp());
            }
        }
    }

    internal TimeSpan Played
    {
        get
        {
            lock (_gate)
            {
                return _before + (_since is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero);
            }
        }
    }
}
