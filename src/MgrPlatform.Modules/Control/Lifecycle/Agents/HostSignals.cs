using System.Threading.Channels;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>Wakes the host's loop and the tasks that wait for a module. Thread-safe.</summary>
internal sealed class HostSignals(TimeProvider time) : IDisposable
{
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<bool>? _woken;
    private bool _isReportDue = true;
    private bool _mustPoll = true;
    private bool _isAsleep;

    /// <summary>Cancelled first when the host stops.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Whether the loop's last wait was the long one. Only the loop may read it.</summary>
    public bool WasIdle { get; private set; }

    public Task StopAsync() => _stopping.CancelAsync();

    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>
    /// Asks for a turn within the loop's short interval. Unlike <see cref="Wake"/>, it can be called at any rate. A step calls it for as
    /// long as it has something to poll.
    /// </summary>
    public void KeepPolling()
    {
        if (!Interlocked.Exchange(ref _mustPoll, true) && Interlocked.Exchange(ref _isAsleep, false))
        {
            Wake();
        }
    }

    /// <summary>The modules, their options or their commands have changed, and the cluster needs a new report.</summary>
    public void RequestReport()
    {
        Volatile.Write(ref _isReportDue, true);
        Wake();
    }

    public bool TakeReportRequest() => Interlocked.Exchange(ref _isReportDue, false);

    /// <summary>Makes <see cref="WhenAsync"/> check its conditions again.</summary>
    public void SignalChange() =>
        Interlocked.Exchange(ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();

    public async Task WhenAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        while (Volatile.Read(ref _changed).Task is var changed && !condition())
        {
            KeepPolling(); // Each turn signals a change, for the conditions that nothing else signals.
            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Only the host's loop may call this.</summary>
    /// <returns>False after the timeout.</returns>
    public async Task<bool> WaitForTurnAsync(TimeSpan pollInterval, TimeSpan idleInterval)
    {
        // In this order: a concurrent request must either be seen here, or find the loop asleep.
        Volatile.Write(ref _isAsleep, true);
        WasIdle = !Interlocked.Exchange(ref _mustPoll, false);
        if (!WasIdle)
        {
            Volatile.Write(ref _isAsleep, false);
        }

        var isWoken = await WaitForWakeAsync(WasIdle ? time.UntilNext(idleInterval) : pollInterval);
        Volatile.Write(ref _isAsleep, false);
        if (isWoken)
        {
            KeepPolling(); // One more turn sees the consequences.
        }

        return isWoken;
    }

    public void Dispose() => _stopping.Dispose();

    private async Task<bool> WaitForWakeAsync(TimeSpan timeout)
    {
        // The wait outlives a timeout. Cancelling it would cost an exception and a thread switch in every idle turn.
        _woken ??= _wake.Reader.WaitToReadAsync(Stopping).AsTask();
        using var tick = new CancellationTokenSource();
        await Task.WhenAny(Task.Delay(timeout, time, tick.Token), _woken);
        if (!_woken.IsCompleted)
        {
            return false;
        }

        _woken = null;
        await tick.CancelAsync();
        return _wake.Reader.TryRead(out _);
    }
}
