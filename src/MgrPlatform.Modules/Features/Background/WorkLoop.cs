using System.Threading.Channels;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>The loop that owns a feature's state machines. It ticks after each input and on a timer. Thread-safe.</summary>
internal sealed class WorkLoop : IAsyncDisposable
{
    /// <summary>A turn never waits, so one that takes this long is stuck.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Timers do not follow a step of the wall clock.</summary>
    public static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(30);

    /// <summary>How long a stopping manager waits for the monitors to store the last results.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);

    // Bounded by its writers: one wake-up, the results of the machines' effects, and the commands and calls that were admitted.
    private readonly Channel<Action> _inbox = Channel.CreateUnbounded<Action>(new UnboundedChannelOptions { SingleReader = true });
    private readonly TaskCompletionSource _flushed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _disposed = new();
    private readonly HostEnvironment _env;
    private readonly Action<Exception> _logFault;
    private readonly RunningTasks _effects;
    private readonly ITimer _timer;
    private readonly Task _loop;
    private volatile Activity? _activity;
    private bool _isWaking;

    public WorkLoop(HostEnvironment env, Action tick, Action<Exception> logFault)
    {
        (_env, _logFault) = (env, logFault);
        _effects = new RunningTasks(logFault);
        _timer = env.Time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _loop = Task.Run(() => RunAsync(tick));
    }

    /// <summary>Null unless the loop is stuck. Then it is the last subject of <see cref="WorkOn"/>, or empty.</summary>
    public string? StalledOn => _activity is { } activity && _env.Clock() - activity.Since >= StallTimeout ? activity.Subject : null;

    public void WorkOn(string subject) => _activity = new Activity(_env.Clock(), subject);

    public void Wake()
    {
        if (!Interlocked.Exchange(ref _isWaking, true))
        {
            Post(() => Volatile.Write(ref _isWaking, false));
        }
    }

    /// <param name="wait">Null stops the timer.</param>
    public void WakeAfter(TimeSpan? wait)
    {
        var sleep = wait is { } time
            ? TimeSpan.FromTicks(Math.Clamp(time.Ticks, TimeSpan.TicksPerMillisecond, MaxSleep.Ticks))
            : Timeout.InfiniteTimeSpan;
        _timer.Change(sleep, Timeout.InfiniteTimeSpan);
    }

    public void Post(Action action) => _inbox.Writer.TryWrite(action);

    public Task<T> AskAsync<T>(Func<T> question)
    {
        var task = new Task<T>(question, TaskCreationOptions.RunContinuationsAsynchronously);
        return _inbox.Writer.TryWrite(() => task.RunSynchronously(TaskScheduler.Default))
            ? task
            : Task.FromCanceled<T>(new CancellationToken(canceled: true));
    }

    /// <summary>Starts an effect. Its token is cancelled when the loop is disposed.</summary>
    public void Start(Func<CancellationToken, Task> effect) => _effects.Add(effect(_disposed.Token));

    /// <summary>Waits for <see cref="MarkFlushed"/>, for a limited time.</summary>
    public async Task FlushAsync()
    {
        Wake();
        await _flushed.Task.WaitAsync(FlushTimeout, _env.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The host is stopping, and nothing is left to store.</summary>
    public void MarkFlushed() => _flushed.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        _inbox.Writer.TryComplete();

        // A stalled loop must not keep the manager from stopping.
        await _loop.WaitAsync(FlushTimeout, _env.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _timer.DisposeAsync();
        await _disposed.CancelAsync();
        _disposed.Dispose();
    }

    private async Task RunAsync(Action tick)
    {
        await foreach (var action in _inbox.Reader.ReadAllAsync())
        {
            RunGuarded(action);
            RunGuarded(tick);
        }
    }

    private void RunGuarded(Action action)
    {
        WorkOn("");
        try
        {
            action();
        }
#pragma warning disable CA1031 // An internal error must not stop the work of all modules.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _logFault(error);
        }

        _activity = null;
    }

    private sealed record Activity(TimeSpan Since, string Subject);
}
