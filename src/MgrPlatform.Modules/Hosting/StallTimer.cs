using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Detects a step of a loop that does not return. Thread-safe.</summary>
public sealed class StallTimer : IDisposable
{
    public const int StallSeconds = 60;

    private const int CheckSeconds = 6; // A multiple of the idle period.

    private readonly Lock _lock = new();
    private readonly Action<string> _onStall;
    private readonly AlignedTimer _timer;
    private string? _step;
    private int _seconds;

    /// <param name="onStall">Gets the step's name every few seconds, for as long as it is stalled.</param>
    public StallTimer(TimeProvider time, Action<string> onStall)
    {
        _onStall = onStall;
        _timer = new AlignedTimer(time, Check, TimeSpan.FromSeconds(CheckSeconds));
    }

    public string? StalledStep
    {
        get
        {
            lock (_lock)
            {
                return _seconds >= StallSeconds ? _step : null;
            }
        }
    }

    /// <summary>Runs a loop that reports its steps to the timer.</summary>
    /// <exception cref="StallException">A step has stalled. The loop is abandoned.</exception>
    public static async Task WatchAsync(string name, TimeProvider time, Func<StallTimer, Task> loop)
    {
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var timer = new StallTimer(time, step => stalled.TrySetException(new StallException(name, step)));
        var first = await Task.WhenAny(Task.Run(() => loop(timer)), stalled.Task);
        await first;
    }

    /// <param name="step">Null while the loop waits for work.</param>
    /// <returns>The previous step.</returns>
    public string? SetStep(string? step)
    {
        lock (_lock)
        {
            var previous = _step;
            _step = step;
            _seconds = 0;
            return previous;
        }
    }

    public void Dispose() => _timer.Dispose();

    // It counts ticks and not the clock, so that a pause of the whole process is not a stall.
    private void Check()
    {
        lock (_lock)
        {
            _seconds = Math.Min(_seconds + CheckSeconds, StallSeconds);
        }

        if (StalledStep is { } step)
        {
            _onStall(step);
        }
    }
}
