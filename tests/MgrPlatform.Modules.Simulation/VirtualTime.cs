namespace MgrPlatform.Modules.Simulation;

/// <summary>A clock that jumps to the next timer whenever no task can run.</summary>
internal sealed class VirtualTime : TimeProvider
{
    private const int MaxTurnsWithoutTime = 100_000;

    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly PriorityQueue<Timer, (TimeSpan Due, long Number)> _timers = new();
    private long _lastNumber;

    public TimeSpan Now { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Now.Ticks;

    public override DateTimeOffset GetUtcNow() => Start + Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public Task DelayAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), this);

    public async Task AdvanceAsync(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        await RunTasksAsync();
        while (_timers.TryPeek(out var timer, out var key) && key.Due <= end)
        {
            _timers.Dequeue();
            Now = key.Due;
            timer.Fire(key.Number);
            await RunTasksAsync();
        }

        Now = end;
    }

    /// <returns>False if the condition is still false after that time.</returns>
    public async Task<bool> AdvanceUntilAsync(Func<bool> condition, double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        await RunTasksAsync();
        while (!condition() && Now < end)
        {
            await AdvanceAsync(0.02);
        }

        return condition();
    }

    private static async ValueTask RunTasksAsync()
    {
        for (var turn = 0; ThreadPool.PendingWorkItemCount > 0; turn++)
        {
            if (turn > MaxTurnsWithoutTime)
            {
                throw new InvalidOperationException("the host is in a busy loop");
            }

            await Task.Yield();
        }
    }

    private sealed class Timer(VirtualTime time, Action callback) : ITimer
    {
        // The queue cannot remove an entry, so only the one with this number counts.
        private long _number;
        private TimeSpan _period;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _number = ++time._lastNumber;
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                time._timers.Enqueue(this, (time.Now + dueTime, _number));
            }

            return true;
        }

        public void Fire(long number)
        {
            if (number != _number)
            {
                return;
            }

            if (_period > TimeSpan.Zero)
            {
                Change(_period, _period);
            }

            callback();
        }

        public void Dispose() => _number = 0;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
