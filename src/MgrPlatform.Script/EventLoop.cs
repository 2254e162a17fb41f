using System.Diagnostics;

namespace MgrPlatform.Script;

/// <summary>The jobs and timers of one engine. Any thread may post a job, and each caller must bound its own queued jobs.</summary>
internal sealed class EventLoop
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly Queue<Action> _jobs = new();
    private readonly SortedSet<Timer> _timers = new(Comparer<Timer>.Create(static (a, b) => (a.Due, a.Id).CompareTo((b.Due, b.Id))));
    private readonly Dictionary<long, Timer> _byId = [];
    private long _lastId;
    private bool _wasTimer;

    /// <summary>In milliseconds.</summary>
    public double Now => Stopwatch.GetElapsedTime(_started).TotalMilliseconds;

    public void Post(Action job)
    {
        lock (_jobs)
        {
            _jobs.Enqueue(job);
            Monitor.Pulse(_jobs);
        }
    }

    /// <summary>Only the engine's thread may call this method and the ones below.</summary>
    public long Schedule(double milliseconds, Action job)
    {
        var timer = new Timer(++_lastId, Now + milliseconds, job);
        _timers.Add(_byId[timer.Id] = timer);
        return timer.Id;
    }

    public void Unschedule(long id)
    {
        if (_byId.Remove(id, out var timer))
        {
            _timers.Remove(timer);
        }
    }

    /// <summary>Waits for the next job or timer. They alternate, so that neither starves the other.</summary>
    public Action Take()
    {
        lock (_jobs)
        {
            while (true)
            {
                var timer = _timers.Min;
                var left = timer?.Due - Now;
                _wasTimer = left <= 0 && (!_wasTimer || _jobs.Count == 0);
                if (_wasTimer)
                {
                    Unschedule(timer!.Id);
                    return timer.Job;
                }

                if (_jobs.TryDequeue(out var job))
                {
                    return job;
                }

                Monitor.Wait(_jobs, left is { } wait ? (int)Math.Ceiling(wait) : Timeout.Infinite);
            }
        }
    }

    private sealed record Timer(long Id, double Due, Action Job);
}
