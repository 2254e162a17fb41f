namespace MgrPlatform.Plugins.Diagnose;

/// <summary>
/// Runs some work once for all callers that wait for it, and never twice at the same time. Thread-safe.
/// A caller never joins a run that has started, because that run may have read the cluster before a change that the caller has just made.
/// It waits for the next run instead, so it waits for two runs at most.
/// </summary>
#pragma warning disable CA1001 // The last caller of a batch disposes it.
internal sealed class SharedRun<T>(Func<CancellationToken, Task<T>> work)
#pragma warning restore CA1001
{
    private readonly Lock _lock = new();
    private Task _lastFinished = Task.CompletedTask;
    private Batch? _waiting;

    /// <param name="cancellationToken">Ends only this caller's wait. The work is cancelled when its last caller has left.</param>
    public async Task<T> RunAsync(CancellationToken cancellationToken)
    {
        var batch = Join();
        try
        {
            return await batch.Result.Value.WaitAsync(cancellationToken);
        }
        finally
        {
            if (Leave(batch))
            {
                batch.Dispose();
            }
        }
    }

    private Batch Join()
    {
        lock (_lock)
        {
            if (_waiting is null)
            {
                var previous = _lastFinished;
                _waiting = new Batch(batch => ExecuteAsync(batch, previous));
                _lastFinished = _waiting.Finished.Task;
            }

            _waiting.Callers++;
            return _waiting;
        }
    }

    /// <returns>Whether that was its last caller.</returns>
    private bool Leave(Batch batch)
    {
        lock (_lock)
        {
            if (--batch.Callers == 0)
            {
                Close(batch);
            }

            return batch.Callers == 0;
        }
    }

    private void Close(Batch batch)
    {
        lock (_lock)
        {
            _waiting = _waiting == batch ? null : _waiting;
        }
    }

    private async Task<T> ExecuteAsync(Batch batch, Task previous)
    {
        var cancellationToken = batch.Cancellation.Token;
        try
        {
            await previous;
            Close(batch);
            cancellationToken.ThrowIfCancellationRequested();
            return await work(cancellationToken);
        }
        finally
        {
            batch.Finished.SetResult();
        }
    }

    /// <summary>The callers of one run. Disposing it cancels the run.</summary>
    private sealed class Batch : IDisposable
    {
        public Batch(Func<Batch, Task<T>> execute) => Result = new Lazy<Task<T>>(() => execute(this));

        /// <summary>It is lazy so that the work does not start under the lock.</summary>
        public Lazy<Task<T>> Result { get; }

        public TaskCompletionSource Finished { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenSource Cancellation { get; } = new();

        public int Callers { get; set; }

        public void Dispose()
        {
            Cancellation.Cancel();
            Cancellation.Dispose();
        }
    }
}
