using System.Collections.Concurrent;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>Lets each module have one open transaction at a time, in the order of the requests. Thread-safe.</summary>
internal sealed class TransactionLocks(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<long, Open> _open = [];
    private long _lastId;

    /// <param name="timeout">After this time, the transaction is aborted unless it has been taken.</param>
    /// <param name="prepare">Runs in the transaction's turn, before its time begins.</param>
    /// <returns>The transaction's ID.</returns>
    public async Task<long> BeginAsync(ModuleCalls caller, TimeSpan timeout, Func<Task> prepare, CancellationToken cancellationToken)
    {
        var turn = _turns.GetOrAdd(caller.Agent.Name, static _ => new SemaphoreSlim(1));
        await turn.WaitAsync(cancellationToken);
        var id = Interlocked.Increment(ref _lastId);

        // It is registered first, so that the end of its run releases it at any later moment.
        var timer = time.CreateTimer(_ => Expire(caller, id, timeout), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _open[id] = new Open(caller, turn, timer);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            await prepare().WaitAsync(cancellationToken);
            timer.Change(timeout, Timeout.InfiniteTimeSpan);
            return id;
        }
        catch
        {
            Take(caller, id)?.Dispose();
            throw;
        }
    }

    /// <summary>Keeps the transaction from timing out. Disposing the result lets the next one begin.</summary>
    /// <returns>Null if the run has no such open transaction.</returns>
    public IDisposable? Take(ModuleCalls caller, long id) =>
        _open.TryGetValue(id, out var open) && open.Caller == caller && _open.TryRemove(id, out _) ? open : null;

    /// <summary>Aborts the transaction of a run that has exited.</summary>
    public void Abort(string module, int run)
    {
        foreach (var (id, open) in _open.Where(pair => pair.Value.Caller.Run == run && pair.Value.Caller.Agent.Name == module))
        {
            Take(open.Caller, id)?.Dispose();
        }
    }

    private void Expire(ModuleCalls caller, long id, TimeSpan timeout)
    {
        using var open = Take(caller, id);
        if (open is not null)
        {
            var line = $"a transaction was aborted, because its function did not return within {timeout.TotalSeconds:0.###} s";
            caller.Agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, line);
        }
    }

    private sealed record Open(ModuleCalls Caller, SemaphoreSlim Turn, ITimer Timer) : IDisposable
    {
        public void Dispose()
        {
            Timer.Dispose();
            Turn.Release();
        }
    }
}
