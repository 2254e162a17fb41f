using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>Lets each module have one open transaction at a time, in the order of the requests. Thread-safe.</summary>
internal sealed class TransactionLocks(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    // One that the host has aborted stays until its function returns, because that function may still cause other transactions.
    private readonly Dictionary<long, OpenTransaction> _running = [];
    private long _lastId;

    /// <param name="timeout">After this time, the transaction is aborted unless it has been taken.</param>
    /// <param name="prepare">Runs in the transaction's turn, before its time begins.</param>
    /// <returns>The transaction's ID.</returns>
    public async Task<long> BeginAsync(
        ModuleCalls caller, bool isInRequest, TimeSpan timeout, Func<Task> prepare, CancellationToken cancellationToken)
    {
        var turn = _turns.GetOrAdd(caller.Agent.Name, static _ => new SemaphoreSlim(1));
        await turn.WaitAsync(cancellationToken);
        var id = Interlocked.Increment(ref _lastId);

        // It is registered first, so that the end of its run releases it at any later moment.
        var timer = time.CreateTimer(_ => Expire(id, timeout), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        lock (_lock)
        {
            _running[id] = new OpenTransaction(id, caller, turn, timer) { IsInRequest = isInRequest };
        }

        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            await prepare().WaitAsync(cancellationToken);
            timer.Change(timeout, Timeout.InfiniteTimeSpan);
            return id;
        }
        catch
        {
            Take(caller, id, out _)?.Dispose();
            throw;
        }
    }

    /// <summary>Null once its function has returned.</summary>
    public OpenTransaction? Find(long id)
    {
        lock (_lock)
        {
            return _running.GetValueOrDefault(id);
        }
    }

    /// <summary>The transaction whose function the module's other transactions are waiting for, or null.</summary>
    public OpenTransaction? FindHolder(ModuleAgent module)
    {
        lock (_lock)
        {
            return _running.Values.FirstOrDefault(open => open.Module == module && open.Refusal is null);
        }
    }

    /// <summary>Keeps the transaction from timing out. Disposing the result lets the next one begin.</summary>
    /// <param name="refusal">Why the host has aborted it, or null.</param>
    /// <returns>Null if the run has no such open transaction.</returns>
    public IDisposable? Take(ModuleCalls caller, long id, out ModuleCallException? refusal)
    {
        lock (_lock)
        {
            var open = _running.GetValueOrDefault(id) is { } found && found.Caller == caller && _running.Remove(id) ? found : null;
            refusal = open?.Refusal;
            return refusal is null ? open : null;
        }
    }

    /// <summary>Aborts the transaction of a run that has exited.</summary>
    public void Abort(string module, int run)
    {
        List<OpenTransaction> ended;
        lock (_lock)
        {
            ended = [.. _running.Values.Where(open => open.Caller.Run == run && open.Module.Name == module)];
        }

        ended.ForEach(open => Take(open.Caller, open.Id, out _)?.Dispose());
    }

    /// <summary>Aborts a transaction whose function is still running, and lets the next one begin.</summary>
    public void Refuse(long id, int errno, string reason)
    {
        OpenTransaction? open;
        lock (_lock)
        {
            if (!_running.TryGetValue(id, out open) || open.Refusal is not null)
            {
                return;
            }

            open.Refusal = new ModuleCallException(-errno, $"nothing was stored, because the transaction's function {reason}");
        }

        open.Dispose();
        open.Module.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"a transaction was aborted, because its function {reason}");
    }

    private void Expire(long id, TimeSpan timeout) => Refuse(id, Errno.TimedOut, $"did not return within {timeout.TotalSeconds:0.###} s");
}
