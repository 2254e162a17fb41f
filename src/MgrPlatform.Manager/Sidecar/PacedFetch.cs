using MgrPlatform.Commands;
using MgrPlatform.Threading;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Fetches data when it is read, at most once per interval however many modules read it. Thread-safe.</summary>
/// <param name="fetch">Stores the data, or throws <see cref="CommandException"/>. It must have a timeout.</param>
internal sealed class PacedFetch(string what, Func<Task> fetch, TimeProvider time)
{
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(20); // Below the default deadline of a module's command.
    private static readonly TimeSpan RestartPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OutageGrace = TimeSpan.FromSeconds(3); // Enough to reconnect to another monitor.
    private static readonly TimeSpan OutagePoll = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Task? _fetching;
    private volatile Task? _overdue;
    private long _finished;
    private volatile CommandException? _failure;
    private volatile bool _hasData;

    /// <summary>Whether a manager should soon have the data. The first fetch then waits for it.</summary>
    public Func<bool> IsManagerExpected { get; init; } = static () => false;

    /// <summary>Whether the fetch needs monitors that seem to be down. Readers then do not wait for its timeout.</summary>
    public Func<bool> AreMonitorsMissing { get; init; } = static () => false;

    /// <summary>Why readers get earlier data, or null.</summary>
    public string? Problem
    {
        get
        {
            var reason = _overdue is { IsCompleted: false } ? "the monitors do not respond" : _failure?.Message;
            return reason is null ? null : $"cannot fetch {what}: {reason}";
        }
    }

    /// <summary>After a failure, readers get the earlier data.</summary>
    /// <exception cref="PluginSdk.ModuleCallException">There is no data at all.</exception>
    public async Task RefreshAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        var fetching = Start(interval);
        if (!_hasData)
        {
            await fetching.WaitAsync(cancellationToken);
        }
        else if (Problem is null) // Otherwise every read during an outage would wait for a timeout.
        {
            await WaitUnlessOutageAsync(fetching, cancellationToken);
        }

        if (_failure is { } failure && !_hasData)
        {
            throw new PluginSdk.ModuleCallException(-Math.Abs(failure.Errno), $"cannot fetch {what}: {failure.Message}");
        }
    }

    /// <summary>Repeats a failed fetch, so that the problem clears even if nothing reads the data again.</summary>
    public void Retry(TimeSpan interval)
    {
        if (_failure is not null)
        {
            _ = Start(interval);
        }
    }

    private async Task WaitUnlessOutageAsync(Task fetching, CancellationToken cancellationToken)
    {
        for (var waited = TimeSpan.Zero; !fetching.IsCompleted; waited += OutagePoll)
        {
            if (waited >= OutageGrace && AreMonitorsMissing())
            {
                _overdue = fetching; // The data counts as stale until this fetch ends, even if the monitors return before that.
                return;
            }

            await fetching.CompletesWithinAsync(OutagePoll, time, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }

        await fetching;
    }

    private Task Start(TimeSpan interval)
    {
        lock (_lock)
        {
            if (_fetching is null || (_fetching.IsCompleted && time.GetElapsedTime(_finished) >= interval))
            {
                _fetching = Task.Run(FetchAsync);
            }

            return _fetching;
        }
    }

    private async Task FetchFirstAsync()
    {
        for (var waited = TimeSpan.Zero; ; waited += RestartPoll)
        {
            try
            {
                await fetch();
                return;
            }
            catch (CommandException error) when (error.Errno == Errno.TryAgain && waited < RestartTimeout && IsManagerExpected())
            {
                await Task.Delay(RestartPoll, time);
            }
        }
    }

    private async Task FetchAsync()
    {
        try
        {
            if (_hasData || _failure is not null)
            {
                await fetch();
            }
            else
            {
                await FetchFirstAsync();
            }

            _hasData = true;
            _failure = null;
        }
        catch (CommandException error)
        {
            _failure = error;
        }
        finally
        {
            _finished = time.GetTimestamp();
        }
    }
}
