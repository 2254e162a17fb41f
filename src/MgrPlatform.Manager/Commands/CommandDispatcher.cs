using MgrPlatform.Commands;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Manager.Commands;

/// <summary>
/// Dispatches the commands of the manager, the host and the modules. A command whose module has not loaded yet waits for a limited time
/// instead of failing.
/// </summary>
internal sealed class CommandDispatcher(ModuleHost host, BuiltInCommandExecutor own, TimeSpan timeout, TimeProvider time)
{
    public const int WaitingLimit = 8192;

    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TableOfAll? _table;
    private int _waiting;

    /// <summary>All commands. A built-in command hides a module's command of the same name.</summary>
    public CommandTable Table
    {
        get
        {
            var modules = host.Commands;
            if (_table is not { } known || known.Modules != modules)
            {
                _table = known = new TableOfAll(modules, CommandCatalog.Manager.Table.Or(modules));
            }

            return known.All;
        }
    }

    /// <summary>Releases waiting commands, because the modules have loaded or never will.</summary>
    public void MarkSettled() => _settled.TrySetResult();

    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        if (request.Prefix == CommandDescriptions.Prefix)
        {
            return CommandDescriptions.Reply(Table);
        }

        var entry = Table.Find(request.Prefix);
        if (entry?.Owner == CommandCatalog.Manager.Owner)
        {
            return await own.ExecuteAsync(entry, request, cancellationToken);
        }

        if (entry is not null && !host.IsStarting(entry))
        {
            return await host.ExecuteAsync(entry, request, cancellationToken);
        }

        await WaitAsync(
            limit => entry is null ? WhenKnownAsync(request.Prefix, limit) : host.WhenArrivedAsync(entry, limit), cancellationToken);
        return await host.ExecuteAsync(request, cancellationToken); // The command table may have changed meanwhile.
    }

    /// <summary>A command of a disabled module must fail as "not enabled", not as an unknown command.</summary>
    private async Task WhenKnownAsync(string prefix, CancellationToken limit)
    {
        await _settled.Task.WaitAsync(limit);
        if (Table.Find(prefix) is null)
        {
            await host.WhenDescribedAsync(limit);
        }

        if (Table.Find(prefix) is { } entry)
        {
            await host.WhenArrivedAsync(entry, limit); // It may have been enabled meanwhile.
        }
    }

    private async Task WaitAsync(Func<CancellationToken, Task> arrival, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (Interlocked.Increment(ref _waiting) <= WaitingLimit)
            {
                await arrival(either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The host replies based on its current state.
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    private sealed record TableOfAll(CommandTable Modules, CommandTable All);
}
