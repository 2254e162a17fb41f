using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The uploads and downloads of one run, for which a reload waits before it stops that run. Thread-safe.</summary>
internal sealed class RunStreams
{
    private readonly HashSet<Task> _open = [];
    private volatile bool _hadTime;

    /// <summary>A reload has already given the streams their time to finish.</summary>
    public bool HadTime => _hadTime;

    /// <summary>Counts a stream until the task completes.</summary>
    public async Task AddAsync(Task ended)
    {
        lock (_open)
        {
            _open.Add(ended);
        }

        await ended;
        lock (_open)
        {
            _open.Remove(ended);
        }
    }

    /// <summary>Waits for the streams that are open now. Later ones could postpone the reload forever.</summary>
    public async Task GiveTimeAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        Task all;
        lock (_open)
        {
            all = Task.WhenAll(_open);
        }

        await all.CompletesWithinAsync(timeout, time, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        _hadTime = true;
    }
}
