using System.Threading.Channels;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Wakes the host's loop and the tasks that wait for a module. Thread-safe.</summary>
internal sealed class HostSignals(TimeProvider time) : IDisposable
{
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<bool>? _woken;
    private bool _isReportDue = true;

    /// <summary>Cancelled first when the host stops.</summary>
    public CancellationToken Stopping => _stopping.Token;

    public Task StopAsync() => _stopping.CancelAsync();

    public void Wake() => _wake.Writer.TryWrite(true);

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
            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Only the host's loop may call this.</summary>
    /// <returns>False after the timeout.</returns>
    public async Task<bool> WaitForWakeAsync(TimeSpan timeout)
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

    public void Dispose() => _stopping.Dispose();
}
