using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// Holds changes back until the monitors have confirmed the manager's role, and then sends them in order. Safe from any thread.
/// </summary>
/// <param name="confirm">Returns a success, or the error for the changes that wait.</param>
internal sealed class ConfirmationQueue(Func<Task<CommandResult>> confirm, TimeProvider time)
{
    /// <summary>The changes of a burst share a confirmation. ceph-mon writes an audit line for each one.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(500);

    private const int MaxWaiting = 1024;

    private readonly Lock _lock = new();
    private readonly SortedList<long, Action<CommandResult>> _waiting = [];
    private long? _confirmedAt;
    private bool _isReleasing;

    private bool IsConfirmed
    {
        get
        {
            lock (_lock)
            {
                return _confirmedAt is { } at && time.GetElapsedTime(at) < MaxAge;
            }
        }
    }

    public void Invalidate() => SetConfirmedAt(null);

    /// <param name="position">Changes are sent in this order. One that is sent again keeps its position.</param>
    /// <param name="send">Must report errors through its task.</param>
    public async Task<CommandResult> SendAsync(long position, Func<Task<CommandResult>> send, CancellationToken cancellationToken)
    {
        var sent = new TaskCompletionSource<Task<CommandResult>>();
        bool wasReleasing;
        lock (_lock)
        {
            if (_waiting.Count >= MaxWaiting)
            {
                return CommandResult.Failure(Errno.TryAgain, $"too many changes are waiting for the monitors ({MaxWaiting})");
            }

            _waiting.Add(position, verdict =>
            {
                if (cancellationToken.IsCancellationRequested)
                {
                    sent.SetResult(Task.FromCanceled<CommandResult>(cancellationToken));
                    return;
                }

                sent.SetResult(verdict.IsSuccess ? send() : Task.FromResult(verdict));
            });
            (wasReleasing, _isReleasing) = (_isReleasing, true);
        }

        if (!wasReleasing)
        {
            _ = ReleaseAsync();
        }

        try
        {
            var reply = await sent.Task.WaitAsync(cancellationToken);
            return await reply;
        }
        finally
        {
            lock (_lock)
            {
                _waiting.Remove(position);
            }
        }
    }

    private async Task ReleaseAsync()
    {
        while (HasWaiting())
        {
            // A slow response may have been lying in the socket while this process was paused. Slow monitors get no third request.
            var verdict = CommandResult.Done;
            for (var attempt = 0; attempt < 2 && verdict.IsSuccess && !IsConfirmed; attempt++)
            {
                var askedAt = time.GetTimestamp();
                verdict = await confirm();
                SetConfirmedAt(verdict.IsSuccess ? askedAt : null);
            }

            // In a monitor outage, each change waits for its own timeout.
            if (verdict.Code != -Errno.TimedOut)
            {
                TakeWaiting().ForEach(release => release(verdict));
            }
        }
    }

    private bool HasWaiting()
    {
        lock (_lock)
        {
            return _isReleasing = _waiting.Count > 0;
        }
    }

    private List<Action<CommandResult>> TakeWaiting()
    {
        lock (_lock)
        {
            List<Action<CommandResult>> waiting = [.. _waiting.Values];
            _waiting.Clear();
            return waiting;
        }
    }

    private void SetConfirmedAt(long? timestamp)
    {
        lock (_lock)
        {
            _confirmedAt = timestamp;
        }
    }
}
