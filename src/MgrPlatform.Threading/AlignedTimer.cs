namespace MgrPlatform.Threading;

/// <summary>
/// A periodic timer that aligns itself again in every tick. A plain one would keep an offset forever, after the process was paused or
/// preempted while it set the timer.
/// </summary>
public sealed class AlignedTimer : IDisposable, IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly Action _tick;
    private readonly ITimer _timer;
    private TimeSpan _period;
    private bool _isStopped;

    public AlignedTimer(TimeProvider time, Action tick, TimeSpan period)
    {
        _time = time;
        _tick = tick;
        _timer = time.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        SetPeriod(period);
    }

    public void SetPeriod(TimeSpan period)
    {
        lock (_lock)
        {
            _period = period;
            if (!_isStopped)
            {
                _timer.Change(_time.UntilNext(period), period);
            }
        }
    }

    public void Dispose()
    {
        Stop();
        _timer.Dispose();
    }

    /// <summary>Also waits for a tick that is running.</summary>
    public ValueTask DisposeAsync()
    {
        Stop();
        return _timer.DisposeAsync();
    }

    private void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
        }
    }

    private void Fire()
    {
        lock (_lock)
        {
            SetPeriod(_period);
        }

        _tick();
    }
}
