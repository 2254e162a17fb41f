namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>Tracks each manager's last beacon and open sessions, on the leader's monotonic clock.</summary>
internal sealed class BeaconClock(Func<TimeSpan> grace)
{
    private readonly SortedDictionary<ulong, TimeSpan> _lastSeen = [];
    private readonly SortedDictionary<ulong, TimeSpan> _lost = [];
    private readonly SortedDictionary<ulong, int> _open = [];
    private TimeSpan? _lastTick;

    private FailureClock Silence => field ??= new FailureClock(grace, _lastSeen.Clear);

    public void MarkSeen(ulong gid, TimeSpan now)
    {
        _lastSeen[gid] = Silence.Read(now);
        _lost.Remove(gid);
    }

    /// <summary>
    /// Counts a manager's sessions. It can briefly have several, at different monitors, and is lost only when the last one closes.
    /// </summary>
    public void SessionChanged(ulong gid, bool isOpen, TimeSpan now)
    {
        var open = Math.Max(0, _open.GetValueOrDefault(gid) + (isOpen ? 1 : -1));
        _open[gid] = open;
        if (open > 0)
        {
            _lost.Remove(gid);
        }
        else
        {
            _open.Remove(gid);
            _lost.TryAdd(gid, now);
        }
    }

    public bool HasSession(ulong gid) => _open.ContainsKey(gid);

    /// <summary>Returns the time since the last beacon. For an unknown manager, the time starts now.</summary>
    public TimeSpan Since(ulong gid, TimeSpan now)
    {
        _lastSeen.TryAdd(gid, Silence.Read(now));
        return Silence.Read(now) - _lastSeen[gid];
    }

    /// <summary>Returns the time since the manager's last session closed, or zero while it has one.</summary>
    public TimeSpan LostFor(ulong gid, TimeSpan now) => _lost.TryGetValue(gid, out var since) ? now - since : TimeSpan.Zero;

    /// <summary>
    /// Restarts all timeouts if the leader itself was stalled, so that it does not fail managers for the beacons that it missed.
    /// </summary>
    public void Tick(TimeSpan now, TimeSpan longestGap)
    {
        if (_lastTick is { } last && now - last > longestGap)
        {
            _lastSeen.Clear();
            _lost.Clear();
        }

        _lastTick = now;
    }

    public void OnLeading(TimeSpan now)
    {
        Silence.Resume(now);
        _lost.Clear();
        _lastTick = now;
    }

    public void Forget(ulong gid)
    {
        _lastSeen.Remove(gid);
        _lost.Remove(gid);
    }

    public void OnElection(TimeSpan now)
    {
        Silence.Pause(now);
        _lost.Clear();
        _open.Clear();
        _lastTick = null;
    }
}
