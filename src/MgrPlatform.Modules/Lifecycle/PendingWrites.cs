namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// A module's writes that the monitors have not confirmed yet. They can take effect after their run has exited, so the next run must
/// not rely on the store until then. Thread-safe.
/// </summary>
internal sealed class PendingWrites
{
    private readonly Lock _lock = new();
    private readonly List<string?> _pendingKeys = [];
    private TaskCompletionSource? _done;
    private (int Run, HashSet<string?> Keys)? _unseen;

    public Task WhenDone => Volatile.Read(ref _done)?.Task ?? Task.CompletedTask;

    /// <summary>Collects, until <see cref="EndLoad"/>, the keys that other runs write while this one loads.</summary>
    public void BeginLoad(int run)
    {
        lock (_lock)
        {
            _unseen = (run, [.. _pendingKeys]);
        }
    }

    public void EndLoad(int run)
    {
        lock (_lock)
        {
            _unseen = _unseen?.Run == run ? null : _unseen;
        }
    }

    /// <param name="key">Null for the host's own records.</param>
    /// <returns>Null, without writing, if the run is loading and would replace a value that it has not seen.</returns>
    public Task? TryBegin(Func<Task> write, int run, string? key)
    {
        // The write is sent under the lock, so that the monitors get the writes in the order in which they were checked.
        lock (_lock)
        {
            if (_unseen is var (loading, keys) && loading != run)
            {
                keys.Add(key);
            }
            else if (_unseen?.Keys.Contains(key) == true)
            {
                return null;
            }

            if (_pendingKeys.Count == 0)
            {
                _done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            _pendingKeys.Add(key);
            return RunAsync(write, key);
        }
    }

    private async Task RunAsync(Func<Task> write, string? key)
    {
        try
        {
            await write();
        }
        finally
        {
            lock (_lock)
            {
                _pendingKeys.Remove(key);
                if (_pendingKeys.Count == 0)
                {
                    _done!.SetResult();
                }
            }
        }
    }
}
