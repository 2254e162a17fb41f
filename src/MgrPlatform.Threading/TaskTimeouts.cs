namespace MgrPlatform.Threading;

public static class TaskTimeouts
{
    /// <summary>
    /// Waits until the task completes, the timeout passes or the token is cancelled, and throws in none of these cases. The timer is
    /// released as soon as the wait ends.
    /// </summary>
    /// <returns>Whether the task has completed, with any result.</returns>
    public static async Task<bool> CompletesWithinAsync(
        this Task task, TimeSpan timeout, TimeProvider? time = null, CancellationToken cancellationToken = default)
    {
        await task.WaitAsync(timeout, time ?? TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return task.IsCompleted;
    }
}
