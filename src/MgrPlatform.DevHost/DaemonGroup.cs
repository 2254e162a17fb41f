using System.Collections.Concurrent;

namespace MgrPlatform.DevHost;

/// <summary>
/// Daemons of one kind in this process, which can be stopped and started by name. If one exits, that is reported and the others keep
/// running. Disposing stops them all.
/// </summary>
/// <param name="warn">Receives a message when a daemon exits unexpectedly or does not stop.</param>
public abstract class DaemonGroup<TDaemon>(Action<string> warn) : IDaemonGroup, IAsyncDisposable
    where TDaemon : class, IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, TDaemon> _running = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _one = new(1);
    private volatile bool _isStopping;

    /// <summary>The names of all daemons, running or not, such as <c>osd.2</c>.</summary>
    public virtual IReadOnlyList<string> Names { get; protected set; } = [];

    /// <summary>A short description of all the daemons.</summary>
    public virtual string Summary => string.Join(", ", Names);

    protected IReadOnlyDictionary<string, TDaemon> Running => _running;

    protected Action<string> Warn => warn;

    /// <summary>The group is being disposed, so its daemons' warnings are no longer reported.</summary>
    protected bool IsStopping => _isStopping;

    public bool IsRunning(string name) => _running.TryGetValue(name, out var known) && !EndOf(known).IsCompleted;

    public async Task<string> StartAsync(string name, CancellationToken cancellationToken) =>
        await StartAsync([name], cancellationToken) is [] ? $"{name} is already running" : $"{name} is starting";

    public async Task<string> StopAsync(string name, CancellationToken cancellationToken) =>
        await StopAsync([name], cancellationToken) is [] ? $"{name} is not running" : $"{name} is stopped";

    /// <summary>Starts those of the daemons that do not run, and returns them.</summary>
    public async Task<IReadOnlyList<string>> StartAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            string[] stopped = [.. names.Where(name => !IsRunning(name))];
            foreach (var name in stopped)
            {
                await CloseAsync(name);
                await OpenAsync(name, cancellationToken);
            }

            return stopped;
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>Stops the named daemons in parallel, and returns those that were running.</summary>
    public async Task<IReadOnlyList<string>> StopAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            string[] running = [.. names.Where(_running.ContainsKey)];
            await Task.WhenAll(running.Select(CloseAsync));
            return running;
        }
        finally
        {
            _one.Release();
        }
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        _isStopping = true;
        try
        {
            await Task.WhenAll(_running.Values.Select(static daemon => daemon.DisposeAsync().AsTask())).WaitAsync(StopTimeout);
        }
        catch (TimeoutException)
        {
            warn($"{Summary}: not all stopped within {StopTimeout.TotalSeconds:0} s; the rest exit with this process");
        }
    }

    /// <summary>Creates and starts a daemon.</summary>
    protected abstract Task<TDaemon> CreateAsync(string name, CancellationToken cancellationToken);

    /// <summary>Completes with the reason when the daemon has exited.</summary>
    protected abstract Task<string> EndOf(TDaemon daemon);

    protected async Task OpenAsync(string name, CancellationToken cancellationToken)
    {
        var daemon = await CreateAsync(name, cancellationToken);
        _running[name] = daemon;
        _ = ReportExitAsync(name, daemon);
    }

    private Task CloseAsync(string name) => _running.TryRemove(name, out var daemon) ? daemon.DisposeAsync().AsTask() : Task.CompletedTask;

    private async Task ReportExitAsync(string name, TDaemon daemon)
    {
        string reason;
        try
        {
            reason = await EndOf(daemon);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            reason = error.Message; // A failed daemon is reported, and the others keep running.
        }

        if (!_isStopping && _running.TryGetValue(name, out var known) && known == daemon)
        {
            warn($"{name} exited: {reason}; type 'start {name}' to restart it");
        }
    }
}
