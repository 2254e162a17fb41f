using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The real clock, on which a test can let one long timeout expire early. A short timeout would also expire in a stall.</summary>
internal sealed class EarlyTimeout(TimeSpan timeout) : TimeProvider
{
    private readonly TaskCompletionSource<ITimer> _timer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime == timeout)
        {
            _timer.TrySetResult(timer);
        }

        return timer;
    }

    /// <summary>Waits for the first timer of that length, and fires it.</summary>
    public async Task ExpireAsync(CancellationToken cancellationToken)
    {
        var timer = await _timer.Task.WaitAsync(Eventually.Limit, cancellationToken);
        timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }
}
