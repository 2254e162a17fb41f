using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Threading;
using static MgrPlatform.Modules.Data.Basics.CallParameters;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// Knows which transactions' functions are waiting for a call into a module, or for another transaction. If such a wait cannot end, it
/// fails the call and aborts those transactions. A call that no open transaction has caused is never affected. Thread-safe.
/// </summary>
internal sealed class TransactionWaits(TransactionLocks locks, TimeProvider time)
{
    private const string Reason = "waited for a command or a transaction that could not start before this one ended; "
        + "pass the transaction's store to that code, or make the call after the transaction";

    // The host cannot see whether a function awaits its call. One that does not await it has this much time to return.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly HashSet<Wait> _calls = [];
    private readonly HashSet<Wait> _begins = [];

    /// <summary>The transactions whose functions have caused this call of a runner, and have not returned.</summary>
    public IReadOnlyList<OpenTransaction> FindOuter(ModuleCalls caller, JsonElement parameters)
    {
        var (ids, schedule) = (OuterTransactions.Read(parameters), TextOrNull(parameters, "schedule"));
        if (ids.Length == 0 && schedule is null)
        {
            return [];
        }

        List<Wait> handled;
        lock (_lock)
        {
            handled = [.. _calls.Where(call => call.Target == caller.Agent)];
        }

        // A module must not be able to abort the transaction of another one by guessing its ID.
        var named = ids.Select(locks.Find).OfType<OpenTransaction>()
            .Where(open => open.Module == caller.Agent || handled.Exists(call => call.Outer.Contains(open)));
        return [.. named.Union(handled.Where(call => schedule is not null && call.Schedule == schedule).SelectMany(call => call.Outer))];
    }

    /// <summary>Makes a call into a module for the functions of <paramref name="outer"/>, which may be empty.</summary>
    /// <param name="isQueued">It is a command or an HTTP request, so the module's concurrency limits it.</param>
    /// <param name="schedule">The schedule that it runs, if any.</param>
    public Task<T> CallAsync<T>(
        IReadOnlyList<OpenTransaction> outer, ModuleAgent target, bool isQueued, string? schedule, Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken) =>
        outer.Count == 0
            ? call(cancellationToken)
            : WatchAsync(_calls, new Wait(outer, target, isQueued, schedule), IsBehindItsOwnCaller, call, cancellationToken);

    /// <inheritdoc cref="TransactionLocks.BeginAsync"/>
    public Task<long> BeginAsync(
        ModuleCalls caller, JsonElement parameters, TimeSpan timeout, Func<Task> prepare, CancellationToken cancellationToken)
    {
        var isInRequest = TextOrNull(parameters, "trigger") is "command" or "route";
        var wait = new Wait(FindOuter(caller, parameters), caller.Agent, isInRequest, null);

        // A part of an aborted transaction must not be stored alone.
        Task PrepareAsync() => wait.Outer.FirstOrDefault(open => open.Module == caller.Agent)?.Refusal is { } refusal
            ? throw new ModuleCallException(refusal.Errno, "nothing was stored, because the transaction that caused this one was aborted")
            : prepare();
        return WatchAsync(
            _begins, wait, IsCircular, token => locks.BeginAsync(caller, isInRequest, timeout, PrepareAsync, token), cancellationToken);
    }

    private async Task<T> WatchAsync<T>(
        HashSet<Wait> waits, Wait wait, Func<Wait, bool> isDeadlocked, Func<CancellationToken, Task<T>> start,
        CancellationToken cancellationToken)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        lock (_lock)
        {
            waits.Add(wait);
        }

        try
        {
            var result = start(cancellation.Token);
            while (wait.Outer.Any(open => locks.FindHolder(open.Module) == open)
                && !await result.CompletesWithinAsync(Grace, time, CancellationToken.None))
            {
                if (!AbortIf(isDeadlocked, wait))
                {
                    continue;
                }

                await cancellation.CancelAsync();
                await ((Task)result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

                // A transaction that has begun meanwhile has its module's turn, so its runner must get the ID.
                return waits == _begins && result.IsCompletedSuccessfully
                    ? await result
                    : throw new ModuleCallException(-Errno.Deadlock, $"nothing was stored, because a transaction's function {Reason}");
            }

            return await result;
        }
        finally
        {
            lock (_lock)
            {
                waits.Remove(wait);
            }
        }
    }

    /// <summary>It is one step, so that only one of two modules that wait for each other fails.</summary>
    private bool AbortIf(Func<Wait, bool> isDeadlocked, Wait wait)
    {
        lock (_lock)
        {
            if (!isDeadlocked(wait))
            {
                return false;
            }

            foreach (var open in wait.Outer)
            {
                locks.Refuse(open.Id, Errno.Deadlock, Reason);
            }

            return true;
        }
    }

    /// <summary>Whether the turn that a transaction needs is held, directly or through other modules, by one that waits for it.</summary>
    private bool IsCircular(Wait begin)
    {
        List<ModuleAgent> modules = [begin.Target];
        for (var next = 0; next < modules.Count; next++)
        {
            if (locks.FindHolder(modules[next]) is not { } holder)
            {
                continue;
            }

            if (begin.Outer.Contains(holder))
            {
                return true;
            }

            modules = [.. modules.Union(_begins.Where(other => other.Outer.Contains(holder)).Select(static other => other.Target))];
        }

        return false;
    }

    /// <summary>Whether all requests that the module can handle at once need the end of the transaction that waits for this one.</summary>
    private bool IsBehindItsOwnCaller(Wait call)
    {
        if (!call.IsRequest || locks.FindHolder(call.Target) is not { } holder || !call.Outer.Contains(holder)
            || call.Target.Current is not { } run || run.Number != holder.Caller.Run)
        {
            return false;
        }

        // If the call itself has got as far as a transaction, that one fails instead, and the handler is not cancelled.
        var blocked = (holder.IsInRequest ? 1 : 0)
            + _begins.Count(begin => begin.Target == call.Target && begin.IsRequest && !begin.Outer.Contains(holder));
        return Math.Min(blocked, run.InFlight) >= run.Plugin.Limits.Concurrency;
    }

    /// <param name="isRequest">For a call, that it is a command or an HTTP request. For a transaction, that it begins in one.</param>
    private sealed class Wait(IReadOnlyList<OpenTransaction> outer, ModuleAgent target, bool isRequest, string? schedule)
    {
        public IReadOnlyList<OpenTransaction> Outer => outer;

        public ModuleAgent Target => target;

        public bool IsRequest => isRequest;

        public string? Schedule => schedule;
    }
}
