using System.Collections.Concurrent;
using System.Threading.Channels;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>
/// The loop that owns a feature's state machines. It ticks a module after each of its inputs and when it is due, so the cost of an
/// input does not grow with the work of other modules. Thread-safe.
/// </summary>
internal sealed class WorkLoop : IAsyncDisposable
{
    /// <summary>A turn never waits, so one that takes this long is stuck.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Timers do not follow a step of the wall clock, so all modules are ticked this often while one waits.</summary>
    public static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MinSleep = TimeSpan.FromMilliseconds(1);

    /// <summary>How long a stopping manager waits for the monitors to store the last results.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);

    // Bounded by its writers: one wake-up for each module, the results of effects, and the commands and calls that were admitted.
    private readonly Channel<Action> _inbox = Channel.CreateUnbounded<Action>(new UnboundedChannelOptions { SingleReader = true });
    private readonly TaskCompletionSource _flushed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _disposed = new();
    private readonly ConcurrentDictionary<string, bool> _wakingModules = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _dueAt = new(StringComparer.Ordinal);
    private readonly HostEnvironment _env;
    private readonly IModuleWork _work;
    private readonly Action<Exception> _logFault;
    private readonly RunningTasks _effects;
    private readonly ITimer _timer;
    private readonly Task _loop;
    private volatile Activity? _activity;
    private volatile bool _isFlushing;
    private bool _isWaking;
    private TimeSpan _allDueAt;

    public WorkLoop(HostEnvironment env, IModuleWork work, Action<Exception> logFault)
    {
        (_env, _work, _logFault) = (env, work, logFault);
        _effects = new RunningTasks(logFault);
        _timer = env.Time.CreateTimer(_ => Post(static () => { }), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _loop = Task.Run(RunAsync);
    }

    /// <summary>Null unless the loop is stuck. Then it is the last subject of <see cref="WorkOn"/>, or empty.</summary>
    public string? StalledOn => _activity is { } activity && _env.Clock() - activity.Since >= StallTimeout ? activity.Subject : null;

    public void WorkOn(string subject) => _activity = new Activity(_env.Clock(), subject);

    /// <summary>Ticks all modules soon.</summary>
    public void Wake()
    {
        if (!Interlocked.Exchange(ref _isWaking, true))
        {
            Post(() =>
            {
                Volatile.Write(ref _isWaking, false);
                TickAll();
            });
        }
    }

    public void Wake(string module)
    {
        if (_wakingModules.TryAdd(module, true))
        {
            Post(module, () => _wakingModules.TryRemove(module, out _));
        }
    }

    /// <summary>Runs an action on the loop, and then ticks the module.</summary>
    public void Post(string module, Action action) => Post(() =>
    {
        _dueAt[module] = TimeSpan.Zero;
        action();
    });

    /// <summary>For a question that changes no machine.</summary>
    public Task<T> AskAsync<T>(Func<T> question)
    {
        var task = new Task<T>(question, TaskCreationOptions.RunContinuationsAsynchronously);
        return Post(() => task.RunSynchronously(TaskScheduler.Default)) ? task : Task.FromCanceled<T>(new CancellationToken(true));
    }

    /// <summary>For a question that may change the module's machines.</summary>
    public Task<T> AskAsync<T>(string module, Func<T> question) => AskAsync(() =>
    {
        _dueAt[module] = TimeSpan.Zero;
        return question();
    });

    /// <summary>Only the loop may call this.</summary>
    public void TickAll()
    {
        _allDueAt = _env.Clock() + MaxSleep;
        _work.Modules.ToList().ForEach(Tick);
    }

    /// <summary>Starts an effect. Its token is cancelled when the loop is disposed.</summary>
    public void Start(Func<CancellationToken, Task> effect) => _effects.Add(effect(_disposed.Token));

    /// <summary>Waits for <see cref="IModuleWork.IsFlushed"/>, for a limited time.</summary>
    public async Task FlushAsync()
    {
        _isFlushing = true;
        Wake();
        await _flushed.Task.WaitAsync(FlushTimeout, _env.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        _inbox.Writer.TryComplete();

        // A stalled loop must not keep the manager from stopping.
        await _loop.WaitAsync(FlushTimeout, _env.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _timer.DisposeAsync();
        await _disposed.CancelAsync();
        _disposed.Dispose();
    }

    private bool Post(Action action) => _inbox.Writer.TryWrite(action);

    private async Task RunAsync()
    {
        await foreach (var action in _inbox.Reader.ReadAllAsync())
        {
            RunGuarded(action);
            RunGuarded(TickDue);
        }
    }

    private void TickDue()
    {
        var now = _env.Clock();
        if (now >= _allDueAt)
        {
            TickAll();
        }

        foreach (var (module, _) in _dueAt.Where(due => due.Value <= now).ToList())
        {
            Tick(module);
        }

        var sleep = Timeout.InfiniteTimeSpan;
        if (_dueAt.Count > 0)
        {
            var wait = _dueAt.Values.Append(_allDueAt).Min() - _env.Clock();
            sleep = TimeSpan.FromMilliseconds(Math.Max(MinSleep.TotalMilliseconds, Math.Ceiling(wait.TotalMilliseconds)));
        }

        _timer.Change(sleep, Timeout.InfiniteTimeSpan);
        if (_isFlushing && _work.IsFlushed)
        {
            _flushed.TrySetResult();
        }
    }

    private void Tick(string module) => RunGuarded(() =>
    {
        _dueAt[module] = _allDueAt; // A tick that throws must be repeated, but not at once.
        if (_work.Tick(module) is { } wait)
        {
            _dueAt[module] = _env.Clock() + (wait > MinSleep ? wait : MinSleep);
        }
        else
        {
            _dueAt.Remove(module);
        }
    });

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
