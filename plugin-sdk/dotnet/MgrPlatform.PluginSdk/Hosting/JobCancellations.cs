namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Delivers the host's <c>job_cancelled</c> to the step that it names. Thread-safe.</summary>
internal sealed class JobCancellations
{
    /// <summary>The most steps that the host runs at once: 32 for each of 64 kinds.</summary>
    private const int MaxUnknown = 2048;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, CancellationTokenSource> _running = [];

    /// <summary>A notification can overtake its request, which starts on another thread, or arrive after the step has ended.</summary>
    private readonly Queue<long> _unknown = [];

    /// <summary>The source is never disposed, because the module may keep its token.</summary>
    public CancellationToken Begin(long step)
    {
        lock (_lock)
        {
            return _unknown.Contains(step) ? new CancellationToken(canceled: true) : (_running[step] = new CancellationTokenSource()).Token;
        }
    }

    public void End(long step)
    {
        lock (_lock)
        {
            _running.Remove(step);
        }
    }

    public void Cancel(long step)
    {
        lock (_lock)
        {
            if (_running.TryGetValue(step, out var source))
            {
                _ = source.CancelAsync(); // The module's callbacks must not run on the thread that reads the host's messages.
                return;
            }

            if (_unknown.Count == MaxUnknown)
            {
                _unknown.Dequeue();
            }

            _unknown.Enqueue(step);
        }
    }
}
