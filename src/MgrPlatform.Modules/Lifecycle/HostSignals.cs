using System.Threading.Channels;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Wakes the host's loop and the tasks that wait for a module. Thread-safe.</summary>
internal sealed class HostSignals(TimeProvider time) : IDisposable
{
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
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

    /// <returns>False after the timeout.</returns>
    public async Task<bool> WaitForWakeAsync(TimeSpan timeout)
    {
        using var tick = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
        await Task.WhenAny(Task.Delay(timeout, time, tick.Token), _wake.Reader.WaitToReadAsync(tick.Token).AsTask());
        await tick.CancelAsync();
        return _wake.Reader.TryRead(out _);
    }

    public void Dispose() => _stopping.Dispose();
}
