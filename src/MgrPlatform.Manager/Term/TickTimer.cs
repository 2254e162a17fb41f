using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Role;
using MgrPlatform.Threading;

namespace MgrPlatform.Manager.Term;

/// <summary>Posts a tick to the term's loop every <c>mgr_tick_period</c>.</summary>
internal sealed class TickTimer(InputQueue<TermInput> inputs, TimeSpan period, TimeProvider time) : IDisposable
{
    private AlignedTimer? _timer;
    private bool _isPending;

    public TimeSpan Period { get; private set; } = period;

    /// <summary>A tick is queued, or the loop is handling one.</summary>
    public bool IsPending => Volatile.Read(ref _isPending);

    public void Start() => _timer = new AlignedTimer(time, PostTick, Period);

    public ValueTask StopAsync() => _timer?.DisposeAsync() ?? ValueTask.CompletedTask;

    public void Dispose() => _timer?.Dispose();

    public void SetPeriod(TimeSpan changed)
    {
        if (changed != Period)
        {
            Period = changed;
            _timer?.SetPeriod(changed);
        }
    }

    /// <summary>Does nothing while a tick is pending. Ticks that piled up behind a slow one would leave no time for other inputs.</summary>
    public void PostTick()
    {
        if (!Interlocked.Exchange(ref _isPending, true))
        {
            inputs.Post(new TermInput.Tick());
        }
    }

    public void MarkHandled() => Volatile.Write(ref _isPending, false);
}
