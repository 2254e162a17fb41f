using MgrPlatform.Consensus;
using MgrPlatform.Monitor.Events;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>The timers that the core has requested. The driver uses this to find what is due and when to wake up next.</summary>
internal sealed class MonitorTimers
{
    private readonly SortedDictionary<QuorumTimer, TimeSpan> _due = [];
    private TimeSpan? _tick;

    /// <summary>The earliest due time, or null if no timer is set.</summary>
    public TimeSpan? Next
    {
        get
        {
            if (_due.Count == 0)
            {
                return _tick;
            }

            var earliest = _due.Values.Min();
            return _tick < earliest ? _tick : earliest;
        }
    }

    public void Set(QuorumTimer timer, TimeSpan due) => _due[timer] = due;

    public void Cancel(QuorumTimer timer) => _due.Remove(timer);

    public void TickAt(TimeSpan due) => _tick = due;

    /// <summary>Removes one expired timer and returns its input, or returns null if none has expired.</summary>
    public MonitorInput? Take(TimeSpan now)
    {
        foreach (var (timer, due) in _due)
        {
            if (due <= now)
            {
                _due.Remove(timer);
                return new MonitorInput.TimerFired(timer);
            }
        }

        if (_tick <= now)
        {
            _tick = null;
            return new MonitorInput.Tick();
        }

        return null;
    }
}
