namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// A module's writes that the monitors have not confirmed yet. They can take effect after their run has exited, so the next run must
/// not rely on the store until then. Thread-safe.
/// </summary>
internal sealed class PendingWrites
{
    private readonly Lock _lock = new();
    private int _count;
    private TaskCompletionSource? _done;

    public Task WhenDone => Volatile.Read(ref _done)?.Task ?? Task.CompletedTask;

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
