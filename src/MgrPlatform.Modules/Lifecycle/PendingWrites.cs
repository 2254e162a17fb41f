namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// A module's writes that the monitors have not confirmed yet. They can take effect after their run has exited, so the next run must
/// not rely on the store until then. Thread-safe.
/// </summary>
internal sealed class PendingWrites
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _done;
    private int _count;
    private volatile Task _decision = Task.CompletedTask;

    public Task WhenDone => Volatile.Read(ref _done)?.Task ?? Task.CompletedTask;

    /// <summary>Incomplete while the host decides whether it can restore a copy without losing a write.</summary>
    public Task WhenDecided => _decision;

    /// <summary>Runs such a decision after the pending writes. It counts as a write, so no run opens before it is over.</summary>
    public async Task DecideAsync(Func<Task> decide, CancellationToken cancellationToken)
    {
        var decision = new TaskCompletionSource();
        _decision = decision.Task;
        try
        {
            await WhenDone.WaitAsync(cancellationToken);
            await RunAsync(decide);
        }
        finally
        {
            decision.SetResult();
        }
    }

    public async Task RunAsync(Func<Task> write)
    {
        lock (_lock)
        {
            if (_count++ == 0)
            {
                _done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }

        try
        {
            await write();
        }
        finally
        {
            lock (_lock)
            {
                if (--_count == 0)
                {
                    _done!.SetResult();
                }
            }
        }
    }
}
