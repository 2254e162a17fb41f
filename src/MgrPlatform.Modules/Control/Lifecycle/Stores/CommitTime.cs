using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The time that the host has spent on storing a module's transactions. The module is not killed for it. Thread-safe.</summary>
internal sealed class CommitTime(TimeProvider time)
{
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private TimeSpan _finished;
    private int _count;
    private long _since;

    /// <summary>Includes the commit in progress.</summary>
    public TimeSpan Total
    {
        get
        {
            lock (_lock)
            {
                return _count == 0 ? _finished : _finished + time.GetElapsedTime(_since);
            }
        }
    }

    public async Task MeasureAsync(Func<Task> commit)
    {
        lock (_lock)
        {
            _since = _count++ == 0 ? time.GetTimestamp() : _since;
        }

        try
        {
            await commit();
        }
        finally
        {
            lock (_lock)
            {
                _finished += --_count == 0 ? time.GetElapsedTime(_since) : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Whether the task completes before the timeout, which does not run during a commit.</summary>
    public async Task<bool> CompletesWithinAsync(Task task, TimeSpan timeout)
    {
        var (started, before) = (time.GetTimestamp(), Total);
        var wait = timeout;
        while (!await task.CompletesWithinAsync(wait, time))
        {
            var spent = Total - before;
            var left = timeout + spent - time.GetElapsedTime(started);
            if (spent == TimeSpan.Zero || left <= TimeSpan.Zero)
            {
                return false;
            }

            wait = left > MinWait ? left : MinWait;
        }

        return true;
    }
}
