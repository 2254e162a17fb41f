namespace MgrPlatform.Modules.Runtimes.Rpc;

/// <summary>Counts the bytes that wait for a runner to read them. Safe from any thread.</summary>
internal sealed class OutboxRoom(long limit)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _released;
    private long _bytes;

    /// <returns>False when the limit is exceeded.</returns>
    public bool Take(int length)
    {
        lock (_lock)
        {
            return (_bytes += length) <= limit;
        }
    }

    public void Release(int length)
    {
        lock (_lock)
        {
            _bytes -= length;
            _released?.SetResult();
            _released = null;
        }
    }

    /// <summary>
    /// Calls <paramref name="enqueue"/> once the message fits in half of the limit. The other half is reserved for messages that cannot
    /// wait. A runner that never reads also fails its pings and is killed, which cancels the wait.
    /// </summary>
    public async Task WhenFitsAsync(int length, Action enqueue, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task released;
            lock (_lock)
            {
                if (_bytes == 0 || _bytes + length <= limit / 2)
                {
                    enqueue();
                    return;
                }

                released = (_released ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await released.WaitAsync(cancellationToken);
        }
    }
}
